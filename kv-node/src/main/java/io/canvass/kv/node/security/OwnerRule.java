package io.canvass.kv.node.security;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.config.KvProperties;

/**
 * Decides whether an identity names its owner, so that no other tenant of its issuer can match it. An issuer may sign
 * tokens for every customer, repository or namespace, and each tenant chooses the names of its own projects, groups,
 * branches and service accounts. So a claim counts only if this class or the issuer's settings know it.
 *
 * <p>The result depends on a node's settings and release, so the state machine must not use it. Immutable.
 */
public final class OwnerRule {
    private static final String NAMESPACE = "kubernetes.io.namespace";
    /** As the value of {@link #NAMESPACE}, for a cluster with one tenant. No namespace can have this name. */
    private static final String ANY_NAMESPACE = "*";

    /** A person's groups at GitLab. A job in any project has those of the person who started it. */
    private static final String GITLAB_GROUPS = "groups_direct";
    /** The {@code sub} of a person at GitLab. A job's {@code sub} names its project instead. */
    private static final Pattern GITLAB_PERSON = Pattern.compile("\\d+");
    private static final Set<String> OF_GITLAB_PERSON = Set.of(GITLAB_GROUPS, "iss", "aud", "name", "nickname",
            "preferred_username", "email", "email_verified", "website", "profile", "picture");

    private static final String GITHUB_OWNER = "repository(_owner)?(_id)?|enterprise(_id)?|workflow_ref";
    private static final String GITLAB_OWNER = "(job_|source_)?(project|namespace)_(id|path)|ci_config_ref_uri";

    /**
     * The public services, with the claims that name a tenant. Any other claim counts as open to all, so that a newly
     * added claim grants no access. These three only seem to name a tenant:
     *
     * <ul>
     *   <li>{@code job_workflow_ref}, because any repository can call a public reusable workflow;
     *   <li>{@code actor} and {@code user_login}, because that person can start a job of a stranger, as with a comment;
     *   <li>GitHub's {@code sub} without a repository or owner in it, because each tenant chooses its template.
     * </ul>
     */
    private static final List<Service> SERVICES = List.of(
            new Service("token\\.actions\\.(githubusercontent\\.com(/.+)?|[^/]+\\.ghe\\.com)|[^/]+/_services/token",
                    "repository_owner_id",
                    "(" + GITHUB_OWNER + "|environment_node_id|run_id)=.*|sub=(.*:)?(repo|" + GITHUB_OWNER + "):.*"),
            new Service("gitlab\\.com", "project_id or namespace_id",
                    "(sub|" + GITLAB_OWNER + "|(pipeline|job)_id|email)=.*"),
            new Service("agent\\.buildkite\\.com", "organization_slug",
                    "(sub|organization_slug|(organization|pipeline|cluster|queue|agent|build|job)_id)=.*"),
            new Service("app(\\.eu)?\\.terraform\\.io", "terraform_organization_id",
                    "(sub|terraform_(organization_name|full_workspace|\\w+_id))=.*"),
            new Service("oidc\\.vercel\\.com", "owner_id", "(sub|owner(_id)?|project_id)=.*"),
            // A numeric azp is a service account. Any other is an application, to which anyone may sign in.
            new Service("accounts\\.google\\.com", "sub or hd",
                    "(sub|hd|email|google\\.compute_engine\\.(project_id|project_number|instance_id))=.*|azp=\\d+"));

    /**
     * The claims that name an owner at any other issuer: the subject, and IDs and paths that only one tenant can have.
     */
    private static final Pattern OWNERS = Pattern.compile("(?s)(sub|[ot]id|hd|" + GITLAB_OWNER
            + "|(org|organi[sz]ation|tenant|account|enterprise|owner|project|repository)(_id|Id|Uuid)"
            + "|(org|organization)_slug|repository_owner(_id)?|terraform_(organization_id|full_workspace)"
            + "|oidc\\.circleci\\.com/project-id|kubernetes\\.io\\.(namespace|(serviceaccount|pod|secret)\\.uid))=.*"
            + "|(repository|workflow_ref)=.+/.+");

    /**
     * The URLs that name one tenant. One Entra tenant is excluded, because it holds all personal Microsoft accounts.
     */
    private static final Pattern ONE_TENANT = Pattern.compile("https?://[^/]+(/.+)?/realms/[^/]+"
            + "|https://(login\\.microsoftonline\\.(com|us)|sts\\.windows\\.net|[^/]+\\.ciamlogin\\.com)"
            + "/(?!9188040d-6c67-4c5b-b112-36a304b66dad)[0-9a-f-]{36}/(v2\\.0)?"
            + "|https://[^/]+\\.(okta|okta-emea|oktapreview|auth0)\\.com(/.*)?"
            + "|https://cognito-idp\\.[a-z0-9-]+\\.amazonaws\\.com/[^/]+"
            + "|https?://[^/]+/application/o/[^/]+/");

    /**
     * @param url matches the issuer's {@code iss}
     * @param owners matches {@code NAME=VALUE} of the claims that only one tenant can have
     */
    private record Service(Pattern url, String advice, Pattern owners) {
        Service(String address, String advice, String owners) {
            this(Pattern.compile("https://(" + address + ")"), advice, Pattern.compile(owners, Pattern.DOTALL));
        }
    }

    private final Optional<Service> service;
    private final boolean singleTenant;
    private final List<String> ownerClaims;

    private OwnerRule(String iss, Optional<Boolean> singleTenant, List<String> ownerClaims) {
        this.service = SERVICES.stream().filter(known -> known.url().matcher(iss).matches()).findFirst();
        this.singleTenant = service.isEmpty() && singleTenant.orElseGet(() -> ONE_TENANT.matcher(iss).matches());
        this.ownerClaims = ownerClaims;
    }

    public static OwnerRule of(KvProperties.Issuer settings) {
        return new OwnerRule(settings.url(), Optional.ofNullable(settings.singleTenant()), settings.ownerClaims());
    }

    /** For an issuer whose settings say nothing about its tenants. An empty URL stands for an unknown issuer. */
    public static OwnerRule ofUrl(String url) {
        return new OwnerRule(url, Optional.empty(), List.of());
    }

    /** Whether the issuer is a service that is known to have many tenants. */
    boolean isShared() {
        return service.isPresent();
    }

    /** The claim that the identity must also require; empty if it names an owner, or the issuer has one tenant. */
    public Optional<String> missingClaim(Map<String, String> required) {
        if (namesOwner(required) || admitsOnlyPeople(required)) {
            return Optional.empty();
        }
        String known = service.map(Service::advice).orElse(isOfPod(required)
                ? NAMESPACE + " ('" + ANY_NAMESPACE + "' admits every namespace)"
                : "sub, or the ID of your organization or project");
        return Optional.of(String.join(", ", Stream.concat(ownerClaims.stream(), Stream.of(known)).toList()));
    }

    /** Other ways to give the identity an owner, as sentences that begin with a space; empty if none is safe. */
    public String otherRemedies(String issuerName, Map<String, String> required) {
        String prefix = KvProperties.Issuer.PREFIX + "." + issuerName;
        return isShared() || isOfPod(required)
                ? ""
                : " If the issuer serves only you, set " + prefix + ".single-tenant=true on every node instead. If"
                        + " another claim names the owner, list it in " + prefix + ".owner-claims.";
    }

    /** Whether the identity's owner is a group at GitLab, which counts for people and not for their jobs. */
    public boolean admitsOnlyPeople(Map<String, String> required) {
        return required.containsKey(GITLAB_GROUPS) && OF_GITLAB_PERSON.containsAll(required.keySet())
                && !namesOwner(required);
    }

    /** Whether the identity names an owner, and a token with these claims matches it. */
    boolean admits(JwtClaims claims, Map<String, String> required) {
        return required.entrySet().stream().allMatch(claim -> meets(claims, claim.getKey(), claim.getValue()))
                && (namesOwner(required) || (admitsOnlyPeople(required)
                        && claims.text("sub").filter(GITLAB_PERSON.asMatchPredicate()).isPresent()));
    }

    private boolean namesOwner(Map<String, String> required) {
        Pattern owners = service.map(Service::owners).orElse(OWNERS);
        return singleTenant
                || ownerClaims.stream().anyMatch(required::containsKey)
                || (required.containsKey("email") && JwtClaims.requiresVerified("email", required))
                || required.entrySet().stream()
                        .anyMatch(claim -> owners.matcher(claim.getKey() + "=" + claim.getValue()).matches());
    }

    private static boolean isOfPod(Map<String, String> required) {
        return required.keySet().stream().anyMatch(name -> name.startsWith("kubernetes.io."));
    }

    private static boolean meets(JwtClaims claims, String name, String wanted) {
        return (name.equals(NAMESPACE) && wanted.equals(ANY_NAMESPACE))
                ? claims.text(name).isPresent()
                : claims.has(name, wanted);
    }
}
