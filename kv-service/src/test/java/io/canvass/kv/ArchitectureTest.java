package io.canvass.kv;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.canvass.raft.core.Bytes;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

@AnalyzeClasses(packages = "io.canvass.kv", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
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
            .that().resideInAnyPackage(
                    "io.canvass.kv.server..", "io.canvass.kv.http..", "io.canvass.kv.keys..", "io.canvass.kv.auth..",
                    "io.canvass.kv.watch..")
            .should().dependOnClassesThat(resideInAPackage("io.canvass.raft..").and(not(equivalentTo(Bytes.class))))
            .orShould().dependOnClassesThat().resideInAnyPackage("io.canvass.kv.health..", "io.grpc..");

    @ArchTest
    static final ArchRule REPLICATION_USES_NO_SERVLETS = noClasses()
            .that().resideInAnyPackage("io.canvass.kv.replica..", "io.canvass.kv.members..", "io.canvass.kv.upkeep..")
            .should().dependOnClassesThat().resideInAnyPackage("jakarta.servlet..", "io.canvass.kv.http..");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule HTTP_PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.http.(*)..").should().beFreeOfCycles();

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
