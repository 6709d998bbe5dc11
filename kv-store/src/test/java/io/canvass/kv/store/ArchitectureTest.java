package io.canvass.kv.store;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

@AnalyzeClasses(packages = "io.canvass.kv.store", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** The Raft library brings gRPC onto the class path. */
    @ArchTest
    static final ArchRule THE_STORE_USES_NO_NETWORK = noClasses()
            .should().dependOnClassesThat().resideInAnyPackage("java.net..", "io.grpc..");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().matching("io.canvass.kv.(**)").should().beFreeOfCycles();
}
