package io.canvass.kv.e2e;

import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests that share a cluster with the default log limits. The costs of requests are measured first, on new nodes. The test
 * of the etcd port comes last, because it stops all nodes.
 */
@Suite(failIfNoTests = false)
@ConfigurationParameter(key = "junit.jupiter.testclass.order.default", value = "org.junit.jupiter.api.ClassOrderer$OrderAnnotation")
@SelectClasses({RequestCost.class, BackupAndRecovery.class, EtcdPort.class})
class DefaultLogClusterIT {}
