package io.canvass.kv.e2e;

import io.canvass.kv.e2e.load.RequestCost;
import io.canvass.kv.e2e.manual.Readme;
import io.canvass.kv.e2e.operations.BackupAndRecovery;
import io.canvass.kv.e2e.operations.EtcdPort;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests that share a cluster with the default log limits. The README comes first, because it needs a new cluster. The costs of
 * requests are measured next, on nearly new nodes. The test of the etcd port comes last, because it stops all nodes.
 */
@Suite(failIfNoTests = false)
@ConfigurationParameter(key = "junit.jupiter.testclass.order.default", value = "org.junit.jupiter.api.ClassOrderer$OrderAnnotation")
@SelectClasses({Readme.class, RequestCost.class, BackupAndRecovery.class, EtcdPort.class})
class DefaultLogClusterIT {}
