package io.canvass.kv.node.config;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Settings are checked alike in the environment, in system properties, on the command line and in files. */
@Tag("full")
class SettingsCheckTest {
    private static final String VARIABLES = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(ConfigConfiguration.class)
            .withPropertyValues("server.address=127.0.0.1");

    private ApplicationContextRunner withVariables(String... variables) {
        return runner.withInitializer(context -> {
            Map<String, Object> map = new LinkedHashMap<>();
            for (String variable : variables) {
                int equals = variable.indexOf('=');
                map.put(variable.substring(0, equals), variable.substring(equals + 1));
            }
            context.getEnvironment().getPropertySources().replace(VARIABLES, new SystemEnvironmentPropertySource(VARIABLES, map));
            new ServiceLinks().postProcessEnvironment(context.getEnvironment(), new SpringApplication());
        });
    }

    private ApplicationContextRunner withArguments(String... arguments) {
        return runner.withInitializer(
                context -> context.getEnvironment().getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments)));
    }

    private static AbstractThrowableAssert<?, ?> assertRefused(AssertableApplicationContext context) {
        return assertThat(context).getFailure().rootCause().isInstanceOf(InvalidSettingException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "KV_SECURITY_AUTHENTIFICATION, KV_SECURITY_AUTHENTICATION",
        "KV_AUTHENTICATION, KV_SECURITY_AUTHENTICATION",
        "KV_SECURITY_AUTH, KV_SECURITY_AUTHENTICATION",
        "KV_VOTERS, KV_CLUSTER_VOTERS",
        "KV_CLUSTER_VOTER, KV_CLUSTER_VOTERS",
        "KV_DATA, KV_DATADIR",
        "KV_PORT, KV_PEER_PORT",
        "KV_ELECTION_TIMEOUT, KV_RAFT_ELECTIONTIMEOUT",
        "KV_NODE_ID_2, KV_NODE_ID",
        "KV_NODEID, KV_NODE_ID",
        "kv_nodes_id, KV_NODE_ID",
        "kv.security.authentification, KV_SECURITY_AUTHENTICATION",
    })
    void anUnknownVariableIsRefusedWithTheNearestSetting(String variable, String nearest) {
        withVariables(variable + "=1").run(context -> assertRefused(context).hasMessage("There is no setting " + variable
                + " (environment). The nearest is " + nearest + ": correct the name, or remove it."));
    }

    @Test
    void anUnknownSystemPropertyIsRefused() {
        runner.withSystemProperties("kv.security.authentification=true")
                .run(context -> assertRefused(context)
                        .hasMessageContaining("There is no setting kv.security.authentification (")
                        .hasMessageEndingWith("The nearest is kv.security.authentication: correct the name, or remove it."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"KV_NODE_ID", "kv-node-id", "kv_node.id", "kv.nodeid.x", "kv.node-id"})
    void aNameInTheWrongFormForItsSourceIsRefused(String name) {
        runner.withPropertyValues(name + "=kv-2")
                .run(context -> assertRefused(context).hasMessageContaining("The nearest is kv.node.id:"));
    }

    /** The value could be a secret. */
    @Test
    void theValueOfAnUnknownVariableIsNotShown() {
        withVariables("KV_REST_API_TOKEN=s3cret").run(context -> assertRefused(context).message().doesNotContain("s3cret"));
    }

    @Test
    void allUnknownNamesAreReportedTogether() {
        withVariables("KV_NODE_IDD=a", "KV_CLUSTER_VOTER=b")
                .run(context -> assertRefused(context).message().hasLineCount(2));
    }

    @Test
    void twoValuesForOneSettingAreRefused() {
        withVariables("KV_DATADIR=/a", "KV_DATA_DIR=/b").run(context -> assertRefused(context)
                .message().contains("are the same setting with different values: set only KV_DATADIR."));
        withVariables("KV_DATADIR=/a", "KV_DATA_DIR=/a").run(context -> assertThat(context).hasNotFailed());
    }

    /**
     * The variables that the kubelet sets for Services named kv, kv-peer and kv-1, and that Docker sets for
     * {@code --link kv-1}.
     */
    @Test
    void serviceLinkVariablesAreIgnored() {
        withVariables(
                        "KV_SERVICE_HOST=10.0.0.7", "KV_SERVICE_PORT=8080", "KV_SERVICE_PORT_HTTP=8080",
                        "KV_PORT=tcp://10.0.0.7:8080", "KV_PORT_8080_TCP=tcp://10.0.0.7:8080", "KV_PORT_8080_TCP_PROTO=tcp",
                        "KV_PORT_8080_TCP_PORT=8080", "KV_PORT_8080_TCP_ADDR=10.0.0.7",
                        "KV_PEER_SERVICE_HOST=10.0.0.8", "KV_PEER_PORT=tcp://10.0.0.8:9080",
                        "KV_PEER_PORT_9080_TCP_ADDR=10.0.0.8", "KV_1_PORT=udp://[fd00::1]:53",
                        "KV_1_NAME=/web/kv-1", "KV_1_ENV_PATH=/bin")
                .run(context -> assertThat(context).hasNotFailed()
                        .getBean(ClusterPlan.class)
                        .extracting(ClusterPlan::bindPort)
                        .isEqualTo(PeerAddresses.DEFAULT_PEER_PORT));
    }

    @Test
    void anIssuerHasAnyNameButOnlyKnownSettings() {
        withVariables("KV_SECURITY_ISSUERS_K8S_CA_FILE=a", "KV_SECURITY_ISSUERS_K8S_NAMECLAIM=b")
                .withPropertyValues("kv.security.issuers.our-sso.name-claim=c")
                .run(context -> assertThat(context.getBean(KvProperties.class).security().issuers().entrySet())
                        .map(named -> named.getKey() + " " + named.getValue().caFile() + named.getValue().nameClaim())
                        .containsExactly("k8s ab", "our-sso c"));
        withArguments("--kv.security.issuers.sso.audiences=a")
                .run(context -> assertRefused(context).hasMessageContaining("nearest is kv.security.issuers.name.aud"));
    }

    static Stream<String> everySetting() {
        return new SettingNames().all().stream();
    }

    /** If Spring Boot did not read an accepted name, a setting could pass the check and then be ignored. */
    @ParameterizedTest
    @MethodSource("everySetting")
    void springBootReadsEveryAcceptedName(String property) {
        String documented = SettingNames.variable(property);
        String underscores = property.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
        for (String variable : new String[] {documented, underscores, documented.toLowerCase(Locale.ROOT), property}) {
            assertThat(new SettingNames().ofVariable(variable)).as(variable).contains(property);
            assertThat(read(property, new SystemEnvironmentPropertySource(
                            VARIABLES, Map.of(variable, "x"))))
                    .as(variable).isEqualTo("x");
        }
        for (String name : new String[] {property, property.replace("-", ""), property.replace('-', '_')}) {
            assertThat(new SettingNames().ofProperty(name)).as(name).contains(property);
            assertThat(read(property, new MapPropertySource("file", Map.of(name, "x")))).as(name).isEqualTo("x");
        }
    }

    private static String read(String property, MapPropertySource source) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().forEach(own -> environment.getPropertySources().remove(own.getName()));
        environment.getPropertySources().addFirst(source);
        return Binder.get(environment).bind(property, String.class).orElse("not read");
    }

    @ParameterizedTest
    @ValueSource(strings = {"KV_CLUSTER_VOTERS_0=kv-1@127.0.0.1:9080", "KV_PEER_TLS_IDENTITY_0=dns:{id}", "KV_CLUSTER_ID="})
    void itemsOfListsAndEmptyVariablesPass(String variable) {
        withVariables(variable).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @CsvSource({"kv.request.timeout, 10", "kv.history.max-age, 3600", "kv.raft.commit-delay, 2", "kv.cluster.form-delay, ${x:5}"})
    void aDurationWithoutAUnitIsRefused(String property, String value) {
        String number = value.replaceAll("[^0-9]", "");
        String sentence = property + " is \"" + number + "\", but a duration must be a whole number with its unit: ms, s, m, h or d,"
                + " such as 500ms or 30s: add the unit, for example " + number
                + "ms.";
        runner.withPropertyValues(property + "=" + value).run(context -> assertRefused(context).hasMessage(sentence));
        withVariables(SettingNames.variable(property) + "=" + value)
                .run(context -> assertRefused(context).hasMessage(sentence));
    }

    /** YAML passes the value as a number, not as a string. */
    @Test
    void aYamlNumberIsRefusedAsADuration() {
        runner.withInitializer(context -> context.getEnvironment().getPropertySources()
                        .addFirst(new MapPropertySource("yaml", Map.of("kv.request.timeout", 10))))
                .run(context -> assertRefused(context).hasMessageStartingWith("kv.request.timeout is \"10\", but a duration"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0s", "2s", "PT2S"})
    void aDurationWithAUnitOrZeroIsAccepted(String value) {
        runner.withPropertyValues("kv.cluster.form-delay=" + value).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aSizeWithoutAUnitLogsAWarning(CapturedOutput output) {
        withArguments("--kv.disk.min-free=512", "--kv.value.max-size=512B").run(context -> assertThat(context).hasNotFailed());
        assertThat(output).contains("kv.disk.min-free has no unit and is read as 512 bytes").doesNotContain("kv.value.max-size has no");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv.security.authentication", "-kv.security.authentication", "-Dkv.security.authentication"})
    void anArgumentThatIsNotAnOptionIsRefused(String name) {
        withArguments("--kv.node.id=kv-2", name + "=true")
                .run(context -> assertRefused(context).hasMessageStartingWith("The argument \"" + name + "\" would be ignored."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"security.authentication", "data-dir"})
    void aSettingWithoutItsPrefixIsRefused(String name) {
        withArguments("--" + name + "=true").run(context -> assertRefused(context).hasMessageContaining("The nearest is kv." + name + ":"));
    }

    @Test
    void emptyArgumentsAndSourcesOfPlaceholdersAreAccepted() {
        withArguments("--data-dir=/a", "", "", "--kv.data-dir=${data-dir}")
                .run(context -> assertThat(context.getBean(KvProperties.class).dataDir()).isEqualTo("/a"));
    }

    @Test
    void aTlsModeWithoutABundleIsRefused() {
        withVariables("KV_PEER_TLS_MODE=require").run(context -> assertRefused(context).hasMessageContaining("would not use TLS"));
        withVariables("KV_PEER_TLS_MODE=accept").run(context -> assertThat(context).hasNotFailed());
        withVariables("KV_PEER_TLS_MODE=require", "KV_PEER_TLS_BUNDLE=peers").run(context -> assertThat(context).hasNotFailed());
    }
}
