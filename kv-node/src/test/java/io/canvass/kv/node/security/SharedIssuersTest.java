package io.canvass.kv.node.security;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Which identities another tenant of their issuer can match. No issuer is called. */
class SharedIssuersTest {
    private static final Map<String, String> URLS = Map.of(
            "github", "https://token.actions.githubusercontent.com", "gitlab", "https://gitlab.com",
            "buildkite", "https://agent.buildkite.com", "terraform", "https://app.terraform.io",
            "google", "https://accounts.google.com", "vercel", "https://oidc.vercel.com",
            "own", "https://login.example.net", "lookalike", "https://gitlab.com.example.net");

    private static Optional<String> missingClaim(String issuer, String claims) {
        return SharedIssuers.missingClaim(URLS.getOrDefault(issuer, ""), Stream.of(claims.split(" +", -1))
                .map(claim -> claim.split("=", 2))
                .collect(Collectors.toMap(claim -> claim[0], claim -> claim[1])));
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
            own       | ref=refs/heads/main a_later_claim=a                | https://example.net/roles=deploy
            own       | environment=production                             | groups=shop
            own       | environment=production project=shop                | owner=example
            own       | environment=production email_verified=true         | email=ann@example.net
            own       | env=production user_id=3 runner_id=1               | realm_access.roles=deploy
            own       | project=shop                                       | oidc.example.com/project-id=7
            own       | pipeline_slug=deploy build_branch=main             | organization_slug=example
            own       | terraform_workspace_name=a                         | terraform_full_workspace=a
            own       | sub=environment:production                         | sub=environment:a:repository_id:7
            own       | ref=main                                           | sub=project_path:example/app:ref:main
            own       | kubernetes.io.serviceaccount.name=shop             | kubernetes.io.namespace=*
            gitlab    | ref=main                                           | source_project_id=74
            vercel    | environment=production project=shop                | owner_id=team_65
            vercel    | plan=pro                                           | project_id=prj_7
            """)
    void anIdentityLacksAClaimUntilOneNamesItsOwner(String issuer, String open, String owner) {
        assertThat(missingClaim(issuer, open)).isPresent();

        String others = open.replaceAll("\\b" + owner.substring(0, owner.indexOf('=')) + "=\\S+", "");
        String owned = (owner + " " + others).strip();
        assertThat(missingClaim(issuer, owned)).isEmpty();
        assertThat(missingClaim("unknown", owned)).as("where the issuer's URL is unknown").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"own, groups=shop", "own, roles=editor", "own, email=ann@example.net", "own, sub=ann", "own, azp=job",
        "own, department=sales", "own, branch=Leeds", "own, cognito:groups=shop", "own, sub=auth0|7",
        "own, preferred_username=ann", "own, groups=shop ref=main", "lookalike, level=3",
        "gitlab, email=ann@example.net email_verified=true", "google, sub=1045"})
    void theClaimsOfPeopleAndOfACompanysOwnProviderNeedNoOther(String issuer, String claims) {
        assertThat(missingClaim(issuer, claims)).isEmpty();
    }
}
