package io.canvass.kv.node.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Tokens;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.PrincipalPut;
import io.canvass.proto.kv.v1.Right;
import io.canvass.proto.kv.v1.RolePut;
import io.canvass.proto.kv.v1.TokenRotate;

/** The token of the clients, in runs with authentication. */
final class AccessTokens {
    private static final String PRINCIPAL = "app";
    private static final Duration LIFE = Duration.ofDays(60);
    /** Longer than any wall clock is wrong, and than any stream stays open. */
    private static final Duration OVERLAP = Duration.ofDays(29);

    private int generation;

    /** Has the nodes require tokens. */
    void require(NodeCluster cluster) {
        try {
            Path file = Files.writeString(cluster.folder.resolve("admin-token"), "admin".repeat(8));
            cluster.set("security.authentication", true);
            cluster.set("security.admin-token-file", file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Caller identify(Node node, String token) {
        return node.security.identify(Optional.of("Bearer " + token), List.of(), "");
    }

    /** Creates another principal with the clients' role. */
    static Command issue(String name, String token) {
        ByteString hash = ByteString.copyFrom(Tokens.declared(name, token).array());
        return Command.newBuilder().setPrincipalPut(PrincipalPut.newBuilder().setName(name).setTokenHash(hash).addRole(PRINCIPAL)).build();
    }

    String current() {
        return of(generation);
    }

    private static String of(int generation) {
        return "token".repeat(7) + generation;
    }

    private static ByteString hashOf(int generation) {
        return ByteString.copyFrom(Tokens.declared(PRINCIPAL, of(generation)).array());
    }

    List<Command> creation(long nowMillis) {
        RolePut.Builder role = RolePut.newBuilder().setName(PRINCIPAL);
        Stream.of(Right.RIGHT_READ, Right.RIGHT_WRITE, Right.RIGHT_LOCK).forEach(right -> role.addGrantBuilder().setRight(right));
        PrincipalPut.Builder principal = PrincipalPut.newBuilder()
                .setName(PRINCIPAL).setTokenHash(hashOf(0)).addRole(PRINCIPAL).setExpiresMillis(nowMillis + LIFE.toMillis());
        return List.of(Command.newBuilder().setRolePut(role).build(), Command.newBuilder().setPrincipalPut(principal).build());
    }

    /** Call {@link #rotated} when all nodes have applied it. */
    Command rotation(long nowMillis) {
        return Command.newBuilder()
                .setTokenRotate(TokenRotate.newBuilder()
                        .setName(PRINCIPAL)
                        .setTokenHash(hashOf(generation + 1))
                        .setExpiresMillis(nowMillis + LIFE.toMillis())
                        .setPreviousUntilMillis(nowMillis + OVERLAP.toMillis()))
                .build();
    }

    void rotated() {
        generation++;
    }
}
