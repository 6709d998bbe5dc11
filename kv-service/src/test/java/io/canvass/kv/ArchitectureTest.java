package io.canvass.kv;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.canvass.kv.replica.Replication;
import io.canvass.kv.replica.Uuids;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.watch.WatchHub;
import io.canvass.raft.core.Bytes;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

@AnalyzeClasses(packages = "io.canvass.kv", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String SERVER = "io.canvass.kv.server..";
    private static final String HTTP = "io.canvass.kv.http..";
    private static final String CONSOLE = "io.canvass.kv.console..";
    private static final String ETCD = "io.canvass.kv.etcd..";
    private static final String SERVICE = "io.canvass.kv.service..";

    @ArchTest
    static final ArchRule STORE_USES_NO_FRAMEWORK_OR_NETWORK = noClasses()
            .that().resideInAPackage("io.canvass.kv.store..")
            .should().dependOnClassesThat().resideInAnyPackage("org.springframework..", "jakarta..", "java.net..", "io.grpc..");

    @ArchTest
    static final ArchRule STORE_USES_NO_OTHER_PACKAGE = usesNoOtherPackage("io.canvass.kv.store..");

    @ArchTest
    static final ArchRule SETTINGS_USE_NO_OTHER_PACKAGE = usesNoOtherPackage("io.canvass.kv.config..");

    @ArchTest
    static final ArchRule HTTP_USES_NO_RAFT_GRPC_OR_HEALTH = noClasses()
            .that().resideInAnyPackage(SERVER, HTTP, SERVICE, "io.canvass.kv.watch..")
            .should().dependOnClassesThat(resideInAPackage("io.canvass.raft..").and(not(equivalentTo(Bytes.class))))
            .orShould().dependOnClassesThat().resideInAnyPackage("io.canvass.kv.health..", "io.grpc..");

    @ArchTest
    static final ArchRule ONLY_THE_HTTP_API_USES_SERVLETS = noClasses()
            .that().resideOutsideOfPackages(SERVER, HTTP, CONSOLE)
            .should().dependOnClassesThat().resideInAnyPackage("jakarta.servlet..", HTTP);

    /** The console's pages call the public API, so its Java code needs nothing that holds data or rights. */
    @ArchTest
    static final ArchRule THE_CONSOLE_ONLY_SERVES_FILES = noClasses()
            .that().resideInAPackage(CONSOLE)
            .should().dependOnClassesThat(resideInAPackage("io.canvass..")
                    .and(not(resideInAnyPackage(CONSOLE, HTTP, "io.canvass.kv.config.."))));

    @ArchTest
    static final ArchRule THE_SERVICE_LAYER_USES_NO_API = noClasses()
            .that().resideInAPackage(SERVICE)
            .should().dependOnClassesThat()
            .resideInAnyPackage(SERVER, HTTP, ETCD, "io.canvass.proto.etcd..", "org.apache..", "org.springframework.http..", "org.springframework.web..", "tools.jackson..");

    /** The exceptions only describe values, and give no access to the replica. */
    @ArchTest
    static final ArchRule AN_API_REACHES_THE_REPLICA_ONLY_THROUGH_THE_SERVICE_LAYER = noClasses()
            .that().resideInAnyPackage(SERVER, HTTP, ETCD)
            .should().dependOnClassesThat(resideInAPackage("io.canvass.kv.replica..")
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
    static final ArchRule ETCD_HANDLERS_KNOW_NO_TRANSPORT = noClasses()
            .that().resideInAPackage(ETCD).and().resideOutsideOfPackages("io.canvass.kv.etcd.server..", "io.canvass.kv.etcd.gateway..")
            .should().dependOnClassesThat().resideInAnyPackage("io.grpc.netty..", "tools.jackson..");

    @ArchTest
    static final ArchRule NOTHING_USES_THE_ROOT_PACKAGE = noClasses()
            .that().resideOutsideOfPackage("io.canvass.kv")
            .should().dependOnClassesThat(resideInAPackage("io.canvass.kv"));

    private static ArchRule usesNoOtherPackage(String name) {
        return noClasses()
                .that().resideInAPackage(name)
                .should().dependOnClassesThat(resideInAPackage("io.canvass.kv..").and(not(resideInAPackage(name))));
    }
}
