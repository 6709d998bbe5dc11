package io.canvass.kv.node;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.Host;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The rules for the store and the node. They share one class, because the import takes seconds. */
@AnalyzeClasses(
        packages = {"io.canvass.kv.store", "io.canvass.kv.node"},
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.NoTestJars.class},
        cacheMode = CacheMode.PER_CLASS)
class ArchitectureTest {
    private static final String SETTINGS = "io.canvass.kv.node.config..";
    private static final String SERVICE = "io.canvass.kv.node.service..";

    /** The Raft library brings gRPC onto the class path. */
    @ArchTest
    static final ArchRule THE_STORE_USES_NO_NETWORK = noClasses()
            .that().resideInAPackage("io.canvass.kv.store..")
            .should().dependOnClassesThat().resideInAnyPackage("java.net..", "io.grpc..");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.canvass.kv.node.(*)..").should().beFreeOfCycles();

    /** The packages for backups count as one. */
    @ArchTest
    static final ArchRule EVERY_PART_STANDS_ABOVE_OR_BELOW_ITS_PARENT = slices().matching("io.canvass.kv.(**)")
            .should().beFreeOfCycles()
            .ignoreDependency(resideInAPackage("..backup.."), resideInAPackage("..backup.."));

    @ArchTest
    static final ArchRule SETTINGS_USE_NO_OTHER_PACKAGE = noClasses()
            .that().resideInAPackage(SETTINGS)
            .should().dependOnClassesThat(resideInAPackage("io.canvass.kv..").and(not(resideInAPackage(SETTINGS))));

    @ArchTest
    static final ArchRule THE_SERVICE_LAYER_USES_NO_API = noClasses()
            .that().resideInAPackage(SERVICE)
            .should().dependOnClassesThat().resideInAnyPackage(
                    "io.canvass.proto.etcd..", "io.canvass.kv.node.support.etcd..", "org.apache..",
                    "org.springframework.http..", "org.springframework.web..", "tools.jackson..");

    /**
     * The simulator runs these packages on its own {@link Host}. The exceptions run before the node exists or after its
     * replica has halted, use real sockets, make secrets, or work on RocksDB's files beside its native threads.
     */
    @ArchTest
    static final ArchRule THE_NODE_GETS_TIME_THREADS_AND_CHANCE_FROM_ITS_HOST = noClasses()
            .that().haveNameMatching("io\\.canvass\\.kv\\.(store\\..*|node\\.([A-Z]|health\\.Node(Health|Status)|"
                    + "(cluster|lease|maintenance\\.state|replication|service|support\\.disk|watch)\\.).*)")
            .and().resideOutsideOfPackage("io.canvass.kv.node.replication.startup")
            .and().haveNameNotMatching(".*\\.(NodeConfiguration|NodeBootstrapper|Discovery|MembershipNotes|StateHealing|"
                    + "HaltedPort|Users|PasswordHashes|FileUpkeep|Compactions|Scrub|RequestLock)(\\$.*)?")
            .should().accessTargetWhere(describe("it bypasses the host", ArchitectureTest::bypassesHost));

    private static boolean bypassesHost(JavaAccess<?> access) {
        String owner = access.getTargetOwner().getName();
        String member = owner.substring(owner.lastIndexOf('.') + 1) + "." + access.getName();
        String signature = access.getTarget().getFullName();
        if (member.equals("Host.SYSTEM")) {
            // Tools and tests open a store without a node.
            return !access.getOriginOwner().isEquivalentTo(KvStore.class);
        }
        boolean timedWait = owner.startsWith("java.util.concurrent") && signature.contains("TimeUnit)")
                && !member.matches("TimeUnit\\..*|.*\\.(schedule.*|awaitTermination)");
        boolean foreignPool = member.matches("Executors\\..*|CompletableFuture\\..*Async")
                && !signature.matches(".*(ThreadFactory|Executor)\\)");
        return timedWait || foreignPool || signature.endsWith("GuardedScheduler.<init>(java.lang.String)")
                || (owner.startsWith("java.") && member.matches(
                        "System\\.(nanoTime|currentTimeMillis)|\\w+\\.now|(Clock|InstantSource)\\.system.*|\\w+\\.sleep"
                                + "|Thread\\.(<init>|of.*|startVirtualThread)|\\w+\\.(wait|awaitNanos|parkNanos)"
                                + "|\\w*Random\\.(<init>|current)|Math\\.random|UUID\\.randomUUID"));
    }

    static final class NoTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }
}
