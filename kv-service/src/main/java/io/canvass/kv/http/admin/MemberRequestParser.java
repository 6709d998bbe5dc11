package io.canvass.kv.http.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.json.JsonBody;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.MemberSyntax;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.AddMember;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.MemberPromotion;
import io.canvass.proto.kv.v1.ReplaceMember;
import io.canvass.proto.kv.v1.TransferLeadership;
import io.canvass.proto.kv.v1.UpdateMember;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.web.util.UriUtils;

/** Parses the requests under {@code /v1/cluster}. Unknown names are rejected. */
final class MemberRequestParser {
    private static final String DRY_RUN = "dry-run";
    private static final String FORCE = "force";
    private static final String ID = "id";
    private static final String ADDRESS = "address";
    private static final String URL = "url";
    private static final String DIRECTORY_ID = "directoryId";
    private static final String PROMOTE = "promote";
    private static final String TO = "to";
    /** The position of the ID in {@code /v1/cluster/members/{id}}. */
    private static final int ID_SEGMENT = 4;
    private static final String ID_FORM =
            "1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit";

    private MemberRequestParser() {}

    static AdminRequest add(HttpServletRequest request) throws IOException {
        AdminRequest.Builder asked = change(request);
        JsonBody body = JsonBody.read(request, List.of(ID, ADDRESS, URL, DIRECTORY_ID, PROMOTE));
        body.required(ID);
        body.required(ADDRESS);
        AddMember.Builder add = AddMember.newBuilder();
        body.text(ID, ID_FORM, MemberSyntax::isNodeId).ifPresent(add::setId);
        address(body).ifPresent(add::setAddress);
        url(body).ifPresent(add::setUrl);
        directory(body).ifPresent(add::setDirectoryId);
        MemberPromotion promotion = promotion(body);
        return asked.setAdd(add.setPromotion(
                        promotion == MemberPromotion.MEMBER_PROMOTION_UNSPECIFIED
                                ? MemberPromotion.MEMBER_PROMOTION_AUTO
                                : promotion))
                .build();
    }

    static AdminRequest update(HttpServletRequest request, String id) throws IOException {
        AdminRequest.Builder asked = change(request);
        JsonBody body = JsonBody.read(request, List.of(ADDRESS, URL, PROMOTE));
        UpdateMember.Builder update = UpdateMember.newBuilder().setId(id).setPromotion(promotion(body));
        address(body).ifPresent(update::setAddress);
        url(body).ifPresent(update::setUrl);
        if (!update.hasAddress() && !update.hasUrl() && body.text(PROMOTE).isEmpty()) {
            throw QueryParameters.invalid("The body must have at least one of the members 'address', 'url' and"
                    + " 'promote'.");
        }
        return asked.setUpdate(update).build();
    }

    static AdminRequest replace(HttpServletRequest request, String id) throws IOException {
        AdminRequest.Builder asked = change(request);
        JsonBody body = JsonBody.read(request, List.of(DIRECTORY_ID, ADDRESS, URL));
        ReplaceMember.Builder replace = ReplaceMember.newBuilder().setId(id);
        directory(body).ifPresent(replace::setDirectoryId);
        address(body).ifPresent(replace::setAddress);
        url(body).ifPresent(replace::setUrl);
        return asked.setReplace(replace).build();
    }

    static AdminRequest transfer(HttpServletRequest request) throws IOException {
        AdminRequest.Builder asked = asked(request, List.of(DRY_RUN));
        JsonBody body = JsonBody.read(request, List.of(TO));
        TransferLeadership.Builder transfer = TransferLeadership.newBuilder();
        body.text(TO, ID_FORM, MemberSyntax::isNodeId).ifPresent(transfer::setTo);
        return asked.setTransfer(transfer).build();
    }

    /** Parses a change that takes no body, or only an empty object. */
    static AdminRequest.Builder bare(HttpServletRequest request) throws IOException {
        return bare(request, List.of(DRY_RUN, FORCE));
    }

    /** @param parameters the allowed query parameters */
    static AdminRequest.Builder bare(HttpServletRequest request, List<String> parameters) throws IOException {
        AdminRequest.Builder asked = asked(request, parameters);
        JsonBody.read(request, List.of());
        return asked;
    }

    static void requireNoParameters(HttpServletRequest request) {
        QueryParameters.parse(request.getQueryString(), List.of());
    }

    /**
     * Returns the node ID in the path.
     *
     * @throws ProblemException 400, or 404 {@code member-not-found} if the ID is malformed
     */
    static String memberId(HttpServletRequest request) {
        if (RawPath.of(request).indexOf(';') >= 0) {
            throw QueryParameters.invalid("The path contains a raw ';', which has no meaning here.");
        }
        String id = UriUtils.decode(RawPath.of(request).split("/", -1)[ID_SEGMENT], StandardCharsets.UTF_8);
        if (!MemberSyntax.isNodeId(id)) {
            throw Problem.of(ProblemType.MEMBER_NOT_FOUND, "'" + Excerpt.of(id) + "' is not a valid node ID. Nothing was"
                    + " done. GET /v1/cluster/members lists the members.").asException();
        }
        return id;
    }

    private static AdminRequest.Builder change(HttpServletRequest request) {
        return asked(request, List.of(DRY_RUN, FORCE));
    }

    private static AdminRequest.Builder asked(HttpServletRequest request, List<String> parameters) {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), parameters);
        RequestHeaders.requirePlainBody(request);
        if (request.getHeader(IdempotencyKeys.HEADER) != null) {
            throw QueryParameters.invalid("The header " + IdempotencyKeys.HEADER + " applies only to keys and leases. Admin"
                    + " requests are safe to retry without it.");
        }
        if (request.getHeader("If-Match") != null || request.getHeader("If-None-Match") != null) {
            throw QueryParameters.invalid("This resource has no ETag, so it does not support If-Match or If-None-Match.");
        }
        return AdminRequest.newBuilder().setDryRun(query.flag(DRY_RUN)).setForce(query.flag(FORCE));
    }

    private static Optional<String> address(JsonBody body) {
        return body.text(ADDRESS, "host:port of a peer port that other members can reach, not a wildcard such as 0.0.0.0",
                MemberSyntax::isAddress);
    }

    /** An empty string removes the URL. */
    private static Optional<String> url(JsonBody body) {
        return body.text(URL, "the base URL of the node's HTTP API, such as http://kv-4.example.net:8080",
                        text -> text.isEmpty() || MemberSyntax.baseUrl(text).isPresent())
                .map(text -> MemberSyntax.baseUrl(text).orElse(""));
    }

    private static Optional<ByteString> directory(JsonBody body) {
        return body.text(DIRECTORY_ID, "a UUID, as shown in the node's health report", MemberRequestParser::isUuid)
                .map(text -> Uuids.bytes(UUID.fromString(text)));
    }

    private static MemberPromotion promotion(JsonBody body) {
        if (body.text(PROMOTE).isEmpty()) {
            return MemberPromotion.MEMBER_PROMOTION_UNSPECIFIED;
        }
        return switch (body.required(PROMOTE)) {
            case "auto" -> MemberPromotion.MEMBER_PROMOTION_AUTO;
            case "manual" -> MemberPromotion.MEMBER_PROMOTION_MANUAL;
            case String other -> throw QueryParameters.invalid("The body's member 'promote' is '" + Excerpt.of(other)
                    + "'. It must be auto or manual.");
        };
    }

    /** Requires the full form, although the JDK accepts shorter ones. The all-zero UUID is reserved for "unknown". */
    private static boolean isUuid(String text) {
        try {
            UUID id = UUID.fromString(text);
            return id.toString().equals(text.toLowerCase(Locale.ROOT)) && !id.equals(new UUID(0, 0));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
