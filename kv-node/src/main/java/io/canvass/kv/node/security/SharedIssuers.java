package io.canvass.kv.node.security;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the identities that another tenant of their issuer can match. Such an issuer signs tokens for every repository
 * or namespace, and each tenant chooses the names of its own branches, environments and service accounts.
 *
 * <p>The result depends on a node's settings and release, so the state machine must not use it.
 */
public final class SharedIssuers {
    public static final String GITLAB = "https://gitlab.com";
    public static final String NAMESPACE = "kubernetes.io.namespace";
    /** As the value of {@link #NAMESPACE}, for a cluster with one tenant. No namespace can have this name. */
    public static final String ANY_NAMESPACE = "*";

    private static final String GITHUB_OWNER = "repository(_owner)?(_id)?|enterprise(_id)?|workflow_ref";

    /**
     * The public services, with the claims that name a tenant. Any other claim counts as open to all, so that a new one
     * admits nobody. These three only seem to name a tenant:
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
            new Service(Set.of(GITLAB), "project_id or namespace_id",
                    "(sub|(job_|source_)?(project|namespace)_(id|path)|ci_config_ref_uri|(pipeline|job)_id"
                            + "|groups_direct|email)=.*"),
            new Service(Set.of("https://agent.buildkite.com"), "organization_slug",
                    "(sub|organization_slug|(organization|pipeline|cluster|queue|agent|build|job)_id)=.*"),
            new Service(Set.of("https://app.terraform.io", "https://app.eu.terraform.io"), "terraform_organization_id",
                    "(sub|terraform_(organization_name|full_workspace|\\w+_id))=.*"),
            new Service(Set.of("https://oidc.vercel.com"), "owner_id", "(sub|owner(_id)?|project_id)=.*"),
            // A numeric azp is a service account. Any other is an application, to which anyone may sign in.
            new Service(Set.of("https://accounts.google.com"), "sub or hd",
                    "(sub|hd|email|google\\.compute_engine\\.(project_id|project_number|instance_id))=.*|azp=\\d+"));

    /**
     * An issuer at any other address shows its kind only by its claims. These describe a job or a pod, and every tenant
     * can have the same values. One of them makes the identity need an {@link #OWNER}.
     */
    private static final String WORKLOAD = "kubernetes\\.io\\.((serviceaccount|pod|secret|node)\\.name|node\\.uid)"
            + "|(head_|base_)?ref(_\\w+)?|sha|(\\w+_)?(commit|env|environment)|(build|git)_(branch|tag|source)"
            + "|environment_(name|protected|action)|deployment_tier|event_name|(pipeline|job)_source|step_key"
            + "|(terraform_)?(project|pipeline|workflow|workspace|job|stack|app|repo|repository|branch)_(name|slug)"
            + "|project|pipeline|workflow|workspace|job_workflow_ref|((job_)?workflow|ci_config)_sha"
            + "|(repository|project)_visibility|runner_\\w+|run_(number|attempt)|repo_property_.*"
            + "|actor(_id)?|user_(login|access_level)|terraform_run_phase";
    private static final Pattern OF_WORKLOAD = Pattern.compile("(?s)(" + WORKLOAD + ")=.*"
            + "|sub=(?!(.*:)?(repo|" + GITHUB_OWNER + "):)(" + WORKLOAD + "):.*");

    /** The words in a claim's name that stand for a tenant, for something that an admin assigns, or for a unique ID. */
    private static final Pattern OWNER = Pattern.compile("(?i)(?!user_(id|email)$|.*_verified$)"
            + "((.*[^a-z])?(sub|azp|appid|[ot]id|upn|hd|email|groups?|roles?|teams?|owner|org|organi[sz]ation"
            + "|enterprise|tenant|account|namespace)(id|[^a-z].*)?|.*([^a-z]id|uid|project_path)"
            + "|repository|workflow_ref|ci_config_ref_uri|terraform_full_workspace)");

    /** @param owners matches {@code NAME=VALUE} of the claims that only one tenant can have */
    private record Service(Set<String> urls, String advice, Pattern owners) {
        Service(Set<String> urls, String advice, String owners) {
            this(urls, advice, Pattern.compile(owners, Pattern.DOTALL));
        }

        boolean namesOwner(Map.Entry<String, String> claim) {
            return matches(owners, claim);
        }
    }

    private SharedIssuers() {}

    /**
     * The claim that the identity must also require; empty if it names an owner, or no other tenant is known.
     *
     * @param iss empty if it is unknown
     */
    public static Optional<String> missingClaim(String iss, Map<String, String> required) {
        for (Service service : SERVICES) {
            if (service.urls().contains(iss)) {
                return required.entrySet().stream().anyMatch(service::namesOwner)
                        ? Optional.empty()
                        : Optional.of(service.advice());
            }
        }
        List<String> others = required.entrySet().stream()
                .filter(claim -> !matches(OF_WORKLOAD, claim))
                .map(Map.Entry::getKey)
                .toList();
        if (others.size() == required.size() || others.stream().anyMatch(OWNER.asMatchPredicate())) {
            return Optional.empty();
        }
        return Optional.of(required.keySet().stream().anyMatch(name -> name.startsWith("kubernetes.io."))
                ? NAMESPACE + " ('" + ANY_NAMESPACE + "' admits every namespace)"
                : "sub, a group, or the ID of the owner or project");
    }

    /** Whether a token with these claims has one that an identity requires. */
    static boolean meets(JwtClaims claims, String name, String wanted) {
        return (name.equals(NAMESPACE) && wanted.equals(ANY_NAMESPACE))
                ? claims.text(name).isPresent()
                : claims.has(name, wanted);
    }

    private static boolean matches(Pattern pattern, Map.Entry<String, String> claim) {
        return pattern.matcher(claim.getKey() + "=" + claim.getValue()).matches();
    }
}
