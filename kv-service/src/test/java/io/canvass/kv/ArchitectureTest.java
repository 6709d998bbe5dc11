package io.canvass.kv;

import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;

import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.watch.WatchHub;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.rocksdb.AbstractRocksIterator;
import org.springframework.stereotype.Component;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The rules for the APIs and kvctl, and those that span the modules. They share one import, which takes seconds. */
@AnalyzeClasses(
        packages = "io.canvass",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WrittenByHand.class},
        cacheMode = CacheMode.PER_CLASS)
class ArchitectureTest {
    private static final String SERVER = "io.canvass.kv.server..";
    private static final String HTTP = "io.canvass.kv.http..";
    private static final String CONSOLE = "io.canvass.kv.console..";
    private static final String ETCD = "io.canvass.kv.etcd..";
    private static final String SERVICE = "io.canvass.kv.node.service..";

    @ArchTest
    static final ArchRule HTTP_USES_NO_RAFT_GRPC_OR_HEALTH = noClasses()
            .that().resideInAnyPackage(SERVER, HTTP, SERVICE, "io.canvass.kv.node.watch..")
            .should().dependOnClassesThat(resideInAPackage("io.canvass.raft..")
                    .and(not(equivalentTo(Bytes.class))).and(not(equivalentTo(Host.class))))
            .orShould().dependOnClassesThat().resideInAnyPackage("io.canvass.kv.node.health..", "io.grpc..");

    @ArchTest
    static final ArchRule ONLY_THE_HTTP_API_USES_SERVLETS = noClasses()
            .that().resideOutsideOfPackages(SERVER, HTTP, CONSOLE)
            .should().dependOnClassesThat().resideInAnyPackage("jakarta.servlet..", HTTP);

    /** See docs/design/internals.md. */
    @ArchTest
    static final ArchRule ONLY_ITS_ADAPTER_USES_TOMCAT = noClasses()
            .that().resideOutsideOfPackage("io.canvass.kv.server.tomcat..")
            .should().dependOnClassesThat().resideInAnyPackage(
                    "org.apache.catalina..", "org.apache.coyote..", "org.apache.juli..", "org.apache.tomcat..", "org.springframework.boot.tomcat");

    /** The console's pages call the public API, so its Java code needs nothing that holds data or rights. */
    @ArchTest
    static final ArchRule THE_CONSOLE_REACHES_NO_DATA = noClasses()
            .that().resideInAPackage(CONSOLE)
            .should().dependOnClassesThat(resideInAPackage("io.canvass..")
                    .and(not(resideInAnyPackage(
                            CONSOLE, HTTP, "io.canvass.kv.node.config..", "io.canvass.kv.node.support.syntax.."))));

    /** The exceptions only describe values, and give no access to the replica. */
    @ArchTest
    static final ArchRule AN_API_REACHES_THE_REPLICA_ONLY_THROUGH_THE_SERVICE_LAYER = noClasses()
            .that().resideInAnyPackage(SERVER, HTTP, ETCD)
            .should().dependOnClassesThat(resideInAPackage("io.canvass.kv.node.replication..")
                    .and(not(equivalentTo(Replication.ClusterView.class)))
                    .and(not(equivalentTo(Replication.Staleness.class)))
                    .and(not(equivalentTo(Uuids.class))));

    @ArchTest
    static final ArchRule AN_API_READS_THE_STORE_ONLY_THROUGH_THE_SERVICE_LAYER = noClasses()
            .that().resideInAnyPackage(SERVER, HTTP, ETCD)
            .should().accessTargetWhere(targetOwner(assignableTo(KvReader.class)
                    .or(equivalentTo(KvStore.class))
                    .or(equivalentTo(WatchHub.class))
                    .and(not(resideInAPackage(SERVICE)))));

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule HTTP_PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.http.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule ETCD_PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.etcd.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule KVCTL_PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.canvass.kv.tool(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule ETCD_HANDLERS_KNOW_NO_TRANSPORT = noClasses()
            .that().resideInAPackage(ETCD).and().resideOutsideOfPackages("io.canvass.kv.etcd.server..", "io.canvass.kv.etcd.gateway..")
            .should().dependOnClassesThat().resideInAPackage("tools.jackson..");

    /** gRPC promises nothing about the Netty inside its jar. This rule also covers the libraries. */
    @ArchTest
    static final ArchRule ONLY_THE_PEER_PORT_USES_THE_NETTY_OF_GRPC = noClasses()
            .that().resideOutsideOfPackage("io.canvass.raft.transport")
            .should().dependOnClassesThat().resideInAPackage("io.grpc.netty..");

    @ArchTest
    static final ArchRule ONLY_THE_ETCD_PORT_USES_NETTY = noClasses()
            .that().resideOutsideOfPackages("io.canvass.kv.etcd.server", "io.canvass.kv.etcd.gateway")
            .should().dependOnClassesThat().resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule NOTHING_USES_INTERNALS_OF_GRPC_OR_NETTY = noClasses()
            .should().dependOnClassesThat().resideInAnyPackage("io.grpc..internal..", "io.netty..internal..")
            .orShould().dependOnClassesThat().haveNameMatching("io\\.grpc\\..*Internal.*");

    @ArchTest
    static final ArchRule NOTHING_USES_THE_ROOT_PACKAGE = noClasses()
            .that().resideOutsideOfPackage("io.canvass.kv")
            .should().dependOnClassesThat(resideInAPackage("io.canvass.kv"));

    @ArchTest
    static final ArchRule ONLY_THE_CURSOR_USES_ROCKSDB_ITERATORS = noClasses()
            .that().resideInAPackage("io.canvass.kv..").and().haveNameNotMatching("io\\.canvass\\.kv\\.store\\.Cursor(\\$.*)?")
            .should().dependOnClassesThat().areAssignableTo(AbstractRocksIterator.class)
            .orShould().callMethodWhere(describe("it opens an iterator", call -> call.getName().startsWith("newIterator")));

    /** The libraries cannot depend on the service, so the client, the Raft runtime and its transport each have a guard of their own. */
    @ArchTest
    static final ArchRule ONLY_GUARDS_CREATE_SCHEDULERS = noClasses()
            .that().haveNameNotMatching(".*\\.(GuardedScheduler|client\\.GuardedTimer|transport\\.DialLoop)")
            .should().callCodeUnitWhere(describe("it hides exceptions", ArchitectureTest::createsScheduler));

    /** The scan of {@code EtcdConfiguration} would miss it. */
    @ArchTest
    static final ArchRule NO_ETCD_COMPONENT_IS_NESTED = noClasses()
            .that().areNestedClasses().and().resideInAPackage("io.canvass.kv.etcd..")
            .should().beMetaAnnotatedWith(Component.class);

    /** Leaves out the code that protoc generates, and the other modules' test jars. */
    static final class WrittenByHand implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/io/canvass/proto/") && !location.contains("-tests.jar");
        }
    }

    private static boolean createsScheduler(JavaCall<?> call) {
        return call.getName().equals("<init>")
                ? call.getTargetOwner().isEquivalentTo(ScheduledThreadPoolExecutor.class)
                        || call.getTargetOwner().isEquivalentTo(Timer.class)
                : call.getTargetOwner().isEquivalentTo(Executors.class) && call.getName().contains("Scheduled");
    }
}
