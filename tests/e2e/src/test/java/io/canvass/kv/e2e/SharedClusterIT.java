package io.canvass.kv.e2e;

import io.canvass.kv.e2e.faults.FreshReads;
import io.canvass.kv.e2e.faults.HealthReports;
import io.canvass.kv.e2e.faults.IdempotentWrites;
import io.canvass.kv.e2e.faults.JavaClientUnderFaults;
import io.canvass.kv.e2e.faults.KillLoop;
import io.canvass.kv.e2e.faults.ShortPauses;
import io.canvass.kv.e2e.faults.UncommittedAcknowledgement;
import io.canvass.kv.e2e.faults.WatchBursts;
import io.canvass.kv.e2e.manual.Guide;
import io.canvass.kv.e2e.operations.EtcdctlCommands;
import io.canvass.kv.e2e.operations.LeaderShutdown;
import io.canvass.kv.e2e.operations.LeaseRenewals;
import io.canvass.kv.e2e.operations.RollingRestart;
import io.canvass.kv.e2e.operations.SameAsEtcd;
import io.canvass.kv.e2e.operations.UndoFailover;
import org.junit.platform.suite.api.ConfigurationParameter;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests that leave a cluster intact, one after the other on one {@link SharedCluster}. The guide comes first, because it needs
 * a new cluster. The kill loop comes last, because it stops the nodes to compare their states.
 */
@Suite(failIfNoTests = false)
@ConfigurationParameter(key = "junit.jupiter.testclass.order.default", value = "org.junit.jupiter.api.ClassOrderer$OrderAnnotation")
@SelectClasses({
    Guide.class, SameAsEtcd.class, EtcdctlCommands.class, FreshReads.class, IdempotentWrites.class, HealthReports.class,
    WatchBursts.class, LeaseRenewals.class, JavaClientUnderFaults.class, ShortPauses.class,
    LeaderShutdown.class, RollingRestart.class, UndoFailover.class, UncommittedAcknowledgement.class,
    KillLoop.class
})
class SharedClusterIT {}
