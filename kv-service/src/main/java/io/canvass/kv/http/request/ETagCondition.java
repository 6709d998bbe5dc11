package io.canvass.kv.http.request;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.node.service.Repeat;
import io.canvass.proto.kv.v1.Precondition;
import io.canvass.proto.kv.v1.Revisions;
import jakarta.servlet.http.HttpServletRequest;

/**
 * A request's {@code If-Match} or {@code If-None-Match} condition. For writes, the state machine evaluates it as part of the
 * command. Checking it here would race with other writes.
 */
public sealed interface ETagCondition {
    record None() implements ETagCondition {}

    /** {@code If-Match: *} */
    record MustExist() implements ETagCondition {}

    /** {@code If-None-Match: *} */
    record MustNotExist() implements ETagCondition {}

    /** {@code If-Match} with a list of tags. The comparison is strong, so weak and unrecognized tags are dropped. */
    record AnyOf(List<Long> revisions) implements ETagCondition {
        public AnyOf {
            revisions = List.copyOf(revisions);
        }
    }

    /**
     * {@code If-None-Match} with a list of tags. The comparison is weak, so tags changed by a proxy still match. Unrecognized
     * tags are dropped.
     */
    record NoneOf(List<Long> revisions) implements ETagCondition {
        public NoneOf {
            revisions = List.copyOf(revisions);
        }
    }

    /** @throws ProblemException 400 {@code invalid-request} if a header is malformed or both headers are present */
    static ETagCondition of(HttpServletRequest request) {
        Optional<EntityTags> match = header(request, "If-Match");
        Optional<EntityTags> noneMatch = header(request, "If-None-Match");
        if (match.isPresent() && noneMatch.isPresent()) {
            throw QueryParameters.invalid("The request has both If-Match and If-None-Match; only one of them may be"
                    + " given.");
        }
        if (match.isPresent()) {
            return switch (match.get()) {
                case EntityTags.Any any -> new MustExist();
                case EntityTags.Listed list -> new AnyOf(list.tags().stream()
                        .filter(tag -> !tag.weak())
                        .flatMap(tag -> tag.revision().stream().boxed())
                        .toList());
            };
        }
        if (noneMatch.isPresent()) {
            return switch (noneMatch.get()) {
                case EntityTags.Any any -> new MustNotExist();
                case EntityTags.Listed list -> new NoneOf(
                        list.tags().stream().flatMap(tag -> tag.comparedWeakly().stream().boxed()).toList());
            };
        }
        return new None();
    }

    /** Converts the condition to its form in the log. */
    default Precondition toPrecondition() {
        return switch (this) {
            case None none -> Precondition.getDefaultInstance();
            case MustExist must -> Precondition.newBuilder().setMustExist(true).build();
            case MustNotExist must -> Precondition.newBuilder().setMustNotExist(true).build();
            case AnyOf any -> Precondition.newBuilder().setAnyOf(revisions(any.revisions())).build();
            case NoneOf none -> Precondition.newBuilder().setNoneOf(revisions(none.revisions())).build();
        };
    }

    /** Evaluates the condition for a read. An empty revision means that the key does not exist. */
    default boolean holds(OptionalLong modRevision) {
        return switch (this) {
            case None none -> true;
            case MustExist must -> modRevision.isPresent();
            case MustNotExist must -> modRevision.isEmpty();
            case AnyOf any -> modRevision.isPresent() && any.revisions().contains(modRevision.getAsLong());
            case NoneOf none -> modRevision.isEmpty() || !none.revisions().contains(modRevision.getAsLong());
        };
    }

    /** A retry is safe if the condition cannot succeed twice in a row. */
    default Repeat repeat() {
        return switch (this) {
            case AnyOf any -> Repeat.SAFE;
            case MustNotExist must -> Repeat.SAFE;
            case None none -> Repeat.UNSAFE;
            case MustExist must -> Repeat.UNSAFE;
            case NoneOf none -> Repeat.UNSAFE;
        };
    }

    /** The first tag of {@code If-Match} that cannot match because a proxy changed it on its way to the client. */
    static Optional<EntityTags.Tag> changedTag(HttpServletRequest request) {
        return header(request, "If-Match")
                .filter(EntityTags.Listed.class::isInstance)
                .map(EntityTags.Listed.class::cast)
                .flatMap(list -> list.tags().stream().filter(tag -> tag.changedFrom().isPresent()).findFirst());
    }

    private static Optional<EntityTags> header(HttpServletRequest request, String name) {
        if (request.getHeader(name) == null) {
            return Optional.empty();
        }
        return Optional.of(EntityTags.parse(name, String.join(",", Collections.list(request.getHeaders(name)))));
    }

    private static Revisions revisions(List<Long> revisions) {
        return Revisions.newBuilder().addAllModRevision(revisions).build();
    }
}
