package io.canvass.kv.http.auth;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.security.Issuer;
import io.canvass.kv.store.model.Principal.Credential.Claims;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Which identities another tenant of their issuer can match. No issuer is called. */
class IdentityWarningsTest {
    private static final List<Issuer> ISSUERS = Issuer.all(TestServer.settings(Map.of(
                    "github", "https://token.actions.githubusercontent.com", "gitlab", "https://gitlab.com",
                    "buildkite", "https://agent.buildkite.com", "terraform", "https://app.terraform.io",
                    "google", "https://accounts.google.com", "own", "https://login.example.net",
                    "lookalike", "https://gitlab.com.example.net")
            .entrySet().stream()
            .flatMap(issuer -> Stream.of(".url=" + issuer.getValue(), ".audience=canvass")
                    .map(setting -> "security.issuers." + issuer.getKey() + setting))
            .toArray(String[]::new)).security());

    private static Claims claims(String issuer, String claims) {
        return new Claims(issuer, Stream.of(claims.split(" +", -1))
                .map(claim -> claim.split("=", 2))
                .collect(Collectors.toMap(claim -> claim[0], claim -> claim[1])));
    }

    private static String warning(Map<String, Claims> identities) {
        return IdentityWarnings.add(Optional.empty(), identities, ISSUERS).orElse("");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            github    | environment=production ref=refs/heads/main         | repository_owner_id=65
            github    | environment=production aud=canvass                 | repository=example/app
            github    | repository_visibility=private                      | repository_id=7
            github    | repo_property_team=shop a_later_claim=a            | repository_owner=example
            github    | actor=ann actor_id=3                               | enterprise_id=2
            github    | job_workflow_ref=example/ci/a.yml@refs/heads/main  | repository_owner_id=65
            github    | workflow=deploy                                    | workflow_ref=example/app/a.yml@main
            github    | event_name=push                                    | sub=repo:example/app:environment:a
            github    | sub=environment:production                         | sub=environment:a:repository_id:7
            github    | sub=job_workflow_ref:example/ci/a.yml@main         | sub=repository_owner:example
            gitlab    | ref=main ref_protected=true                        | project_path=example/app
            gitlab    | project_visibility=private                         | project_id=7
            gitlab    | environment=production                             | namespace_id=7
            gitlab    | runner_id=1 user_access_level=owner                | job_namespace_path=example
            gitlab    | user_login=ann                                     | sub=project_path:example/app:ref:main
            gitlab    | auth_time=1                                        | groups_direct=example/shop
            buildkite | pipeline_slug=deploy build_branch=main             | organization_slug=example
            buildkite | step_key=deploy                                    | pipeline_id=0191
            terraform | terraform_workspace_name=a terraform_run_phase=b   | terraform_organization_name=example
            terraform | terraform_project_name=shop                        | terraform_workspace_id=ws-1
            google    | google.compute_engine.zone=us-east1-b              | google.compute_engine.project_id=shop
            google    | azp=1-a.apps.googleusercontent.com                 | hd=example.net
            google    | azp=1-a.apps.googleusercontent.com                 | azp=1045
            google    | email_verified=true                                | email=ann@example.net
            own       | kubernetes.io.serviceaccount.name=shop             | kubernetes.io.namespace=stores
            own       | kubernetes.io.pod.name=shop-0 aud=canvass          | sub=system:serviceaccount:stores:shop
            own       | kubernetes.io.node.name=a                          | kubernetes.io.serviceaccount.uid=1
            own       | ref=main ref_protected=true environment=production | project_path=example/app
            own       | event_name=push repository_visibility=private      | repository=example/app
            own       | ref=refs/heads/main                                | a_claim_of_its_own=example
            """)
    void anIdentityHasAWarningUntilAClaimNamesItsOwner(String issuer, String open, String owner) {
        assertThat(warning(Map.of("a", claims(issuer, open)))).contains("Other tenants of the issuer can match 'a'");

        String others = open.replaceAll("\\b" + owner.substring(0, owner.indexOf('=')) + "=\\S+", "");
        assertThat(warning(Map.of("a", claims(issuer, (owner + " " + others).strip())))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"own, environment=production", "own, groups=shop ref=main", "own, azp=job", "lookalike, team=shop",
        "gitlab, email=ann@example.net email_verified=true", "google, sub=1045"})
    void theClaimsOfPeopleAndOfUnknownProvidersGiveNoWarning(String issuer, String claims) {
        assertThat(warning(Map.of("a", claims(issuer, claims)))).isEmpty();
    }

    @Test
    void aNodeWithoutTheIssuerStillKnowsTheClaimsOfJobs() {
        assertThat(warning(Map.of("a", claims("later", "ref=main")))).contains("issuers.later", "can match 'a'");
    }

    @Test
    void eachRemedyIsGivenOnceWithAtMostTenNames() {
        Map<String, Claims> identities = IntStream.range(10, 22).boxed()
                .collect(Collectors.toMap(n -> "job" + n, _ -> claims("github", "ref=main")));
        identities.put("pod", claims("own", "kubernetes.io.serviceaccount.name=shop"));
        identities.put("right", claims("github", "repository_id=7"));

        assertThat(warning(identities))
                .contains("'job19' and 2 more, because no claim names the owner. Also require repository_owner_id.")
                .contains("match 'pod', because no claim names the owner. Also require kubernetes.io.namespace.")
                .containsOnlyOnce("repository_owner_id")
                .doesNotContain("right");
    }
}
