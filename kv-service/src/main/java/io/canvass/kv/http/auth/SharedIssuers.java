package io.canvass.kv.http.auth;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the identities that another tenant of their issuer can match. Such an issuer signs tokens for every repository
 * or namespace, and each tenant chooses the names of its own branches, environments and service accounts.
 */
final class SharedIssuers {
    private static final String GITHUB_OWNER = "repository(_owner)?(_id)?|enterprise(_id)?|workflow_ref";

    /**
     * The public services, with the claims that name a tenant. Any other claim counts as open to all, so that a new one
     * gives a warning. These three only seem to name a tenant:
     *
     * <ul>
     *   <li>{@code job_workflow_ref}, because any repository can call a public reusable workflow;
     *   <li>{@code actor} and {@code user_login}, because that person can start a job of a stranger, as with a comment;
     *   <li>GitHub's {@code sub} without a repository or owner in it, because each tenant chooses its template.
     * </ul>
     */
    private static final List<Service> SERVICES = List.of(
            new Service(Set.of("https://token.actions.githubusercontent.com"), "repository_owner_id",
                    "(" + GITHUB_OWNER + "|environment_node_id|run_id)=.*|sub=(.*:)?(repo|" + GITHUB_OWNER + "):.*"),
            new Service(Set.of("https://gitlab.com"), "project_id or namespace_id",
                    "(sub|(job_)?(project|namespace)_(id|path)|ci_config_ref_uri|(pipeline|job)_id|groups_direct"
                            + "|email)=.*"),
            new Service(Set.of("https://agent.buildkite.com"), "organization_slug",
                    "(sub|organization_slug|(organization|pipeline|cluster|queue|agent|build|job)_id)=.*"),
            new Service(Set.of("https://app.terraform.io", "https://app.eu.terraform.io"), "terraform_organization_id",
                    "(sub|terraform_(organization_name|full_workspace|\\w+_id))=.*"),
            // A numeric azp is a service account. Any other is an application, to which anyone may sign in.
            new Service(Set.of("https://accounts.google.com"), "sub or hd",
                    "(sub|hd|email|google\\.compute_engine\\.(project_id|project_number|instance_id))=.*|azp=\\d+"));

    /** An issuer at any other address shows its kind only by its claims. */
    private static final Pattern OF_ANY_POD =
            Pattern.compile("kubernetes\\.io\\.((serviceaccount|pod|secret|node)\\.name|node\\.uid)");
    private static final Pattern OF_ANY_JOB = Pattern.compile("(head_|base_)?ref|ref_(type|path|protected)|sha"
            + "|environment_(protected|action)|deployment_tier|event_name|(pipeline|job)_source|user_access_level"
            + "|workflow|job_workflow_ref|(job_)?workflow_sha|(repository|project)_visibility|runner_(environment|id)"
            + "|actor(_id)?|user_login|repo_property_.*|terraform_((project|workspace)_name|run_phase)");
    /** These name no tenant. A company's own provider may use them too, so they do not show the issuer's kind. */
    private static final Set<String> NEUTRAL = Set.of("iss", "aud", "environment");

    /** @param owners matches {@code NAME=VALUE} of the claims that only one tenant can have */
    private record Service(Set<String> urls, String advice, Pattern owners) {
        Service(Set<String> urls, String advice, String owners) {
            this(urls, advice, Pattern.compile(owners, Pattern.DOTALL));
        }

        boolean namesOwner(Map.Entry<String, String> claim) {
            return owners.matcher(claim.getKey() + "=" + claim.getValue()).matches();
        }
    }

    private SharedIssuers() {}

    /**
     * The claim that the identity should also require; empty if it names an owner, or no other tenant is known.
     *
     * @param iss empty if this node does not have the issuer
     */
    static Optional<String> missingClaim(String iss, Map<String, String> required) {
        for (Service service : SERVICES) {
            if (service.urls().contains(iss)) {
                return required.entrySet().stream().anyMatch(service::namesOwner)
                        ? Optional.empty()
                        : Optional.of(service.advice());
            }
        }
        if (hasOnly(OF_ANY_POD, required)) {
            return Optional.of("kubernetes.io.namespace");
        }
        return hasOnly(OF_ANY_JOB, required) ? Optional.of("the ID of the repository or project") : Optional.empty();
    }

    private static boolean hasOnly(Pattern open, Map<String, String> required) {
        List<String> names = required.keySet().stream().filter(name -> !NEUTRAL.contains(name)).toList();
        return !names.isEmpty() && names.stream().allMatch(open.asMatchPredicate());
    }
}
