package io.canvass.kv.tools.rollout;

import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.canvass.kv.node.security.SharedIssuers;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.rollout.Preflight.Check;
import io.canvass.kv.tools.rollout.Preflight.Subject;
import io.canvass.kv.tools.rollout.Preflight.Verdict;
import tools.jackson.databind.JsonNode;

/** The preflight's check for identities that admit callers now, but match nothing in this release. */
final class OwnerlessIdentities {
    /** A node with this protocol version already ignores such identities, so its restart changes nothing. */
    private static final int ENFORCING_PROTOCOL = 15;
    /** A node of protocol 14 does not report its issuers' URLs, but its warning takes them into account. */
    private static final String ADVICE = "because no claim names the owner. Also require ";

    private OwnerlessIdentities() {}

    /** @param cluster the response to {@code GET /v1/cluster} */
    static List<Check> check(ClusterClient node, JsonNode cluster, Instant now) {
        if (cluster.path("members").valueStream()
                .allMatch(member -> member.path("peerProtocol").path("max").asInt(0) >= ENFORCING_PROTOCOL)) {
            return List.of();
        }
        List<JsonNode> identities;
        try {
            identities = read(node);
        } catch (ToolException e) {
            return List.of(check(Verdict.WARNING, "not checked. One that names no owner matches nothing after the"
                    + " upgrade, so run this preflight once with an admin's token. " + e.getMessage()));
        }
        identities.removeIf(identity -> identity.hasNonNull("expiresAt")
                && !Instant.parse(identity.path("expiresAt").asString()).isAfter(now));
        return identities.stream()
                .flatMap(identity -> missingClaim(identity).filter(_ -> !hasSuccessor(identity, identities))
                        .map(claim -> check(Verdict.FAILED, "'" + identity.path("name").asString("") + "' will match"
                                + " nothing, because other tenants of its issuer can have its claims. First delete it,"
                                + " or also require " + claim))
                        .stream())
                .toList();
    }

    private static List<JsonNode> read(ClusterClient node) {
        List<JsonNode> identities = new ArrayList<>();
        String first = "/v1/auth/identities?limit=" + Session.PAGE_ITEMS;
        ClusterClient.Answer answer = node.getAnyStatus(first);
        if (answer.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            return identities;
        }
        JsonNode page = ClusterClient.requireSuccess(answer).object();
        page.path("items").forEach(identities::add);
        while (page.path("more").asBoolean(false)) {
            page = node.get(first + "&after=" + ClusterClient.segment(ApiJson.ofLast(page, "name"))).object();
            page.path("items").forEach(identities::add);
        }
        return identities;
    }

    private static Optional<String> missingClaim(JsonNode identity) {
        if (identity.has("missingClaim")) {
            return Optional.of(identity.path("missingClaim").asString(""));
        }
        String warning = identity.path("warning").asString("");
        if (!warning.contains(ADVICE)) {
            return SharedIssuers.missingClaim("", claims(identity));
        }
        String advice = warning.substring(warning.indexOf(ADVICE) + ADVICE.length(), warning.length() - 1);
        // That node knows fewer of the claims that name an owner at GitLab.
        return SharedIssuers.missingClaim(SharedIssuers.GITLAB, Map.of()).equals(Optional.of(advice))
                ? SharedIssuers.missingClaim(SharedIssuers.GITLAB, claims(identity))
                : Optional.of(advice);
    }

    /** The identity for every namespace works only after the upgrade, so both must exist until then. */
    private static boolean hasSuccessor(JsonNode identity, List<JsonNode> all) {
        Map<String, String> widened = claims(identity);
        widened.put(SharedIssuers.NAMESPACE, SharedIssuers.ANY_NAMESPACE);
        return all.stream().anyMatch(other -> other.path("claims").has(SharedIssuers.NAMESPACE)
                && other.path("issuer").equals(identity.path("issuer"))
                && claims(other).equals(widened)
                && missingClaim(other).isEmpty());
    }

    private static Map<String, String> claims(JsonNode identity) {
        Map<String, String> claims = new TreeMap<>();
        identity.path("claims").forEachEntry((name, value) -> claims.put(name, value.asString("")));
        return claims;
    }

    private static Check check(Verdict verdict, String detail) {
        return new Check(verdict, "identities", Printable.text(detail), Subject.PLAN);
    }
}
