package io.canvass.kv.store;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.AuthValidity;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Principal;
import io.canvass.kv.store.model.Principal.Credential;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Role;
import io.canvass.kv.store.model.StoreException;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Encodes roles and principals as rows. Each variable-length field has a 2-byte length prefix, and strings are UTF-8.
 *
 * <ul>
 *   <li>Role: for each grant, the right's number (1 byte) and the prefix. For a range (from format 8), 64 is added to
 *       the number, and the start and the end follow. An empty end means no bound.
 *   <li>Principal: the kind (1 byte: 1 for a token, 2 for a certificate), the hash or certificate name, the expiry
 *       time, creation time and auth revision (8 bytes each), and the role names.
 *   <li>Principal with a lease owner name (from format 4): the kind is 3 or 4, and two fields precede the role names.
 *       The first is the lease owner name. The second lists the previous secrets, each a hash (32 bytes) and an expiry
 *       time (8 bytes).
 *   <li>User (from format 8): the kind is 5, or 6 if it never gets a password. The salt takes the place of the previous secrets.
 *   <li>Identity (from format 11): the kind is 7. The issuer takes the place of the hash, and the claims that of the
 *       previous secrets, as fields with each name and its value.
 *   <li>Role or principal of a declaration (from format 12): a zero byte and the declaration's name come first.
 * </ul>
 */
final class AuthRows {
    private static final byte TOKEN = 1;
    private static final byte CERTIFICATE = 2;

    // Users and identities always have a lease owner name, so these numbers are never stored as they are.
    private static final byte USER = 3;
    private static final byte CERTIFICATE_USER = 4;

    private static final byte IDENTITY = 5;
    /** Neither a right nor a kind has this number. */
    private static final byte DECLARED = 0;

    private static final int RANGE = 64;
    /** A flag in the kind byte: the row also contains a lease owner name and previous secrets. */
    private static final byte WITH_LEASE_NAME = 2;
    private static final int LENGTH_BYTES = 2;

    private AuthRows() {}

    static AuthState load(Database database, ReadOptions options, long revision) {
        Map<String, Role> roles = new TreeMap<>();
        Map<String, Principal> principals = new TreeMap<>();
        rows(database, options, SystemLayout.ROLE, (name, row) -> roles.put(name, role(name, row)));
        rows(database, options, SystemLayout.PRINCIPAL, (name, row) -> principals.put(name, principal(name, row)));
        boolean required = database.get(database.system(), options, SystemLayout.auth(SystemLayout.AUTH_REQUIRED, "")).isPresent();
        return new AuthState(revision, roles, principals, required);
    }

    private static void rows(Database database, ReadOptions options, byte kind, BiConsumer<String, byte[]> use) {
        try (Cursor rows = database.cursor(database.system(), options, SystemLayout.all(kind))) {
            for (rows.first(); rows.isValid(); rows.next()) {
                use.accept(SystemLayout.authName(rows.key()), rows.value());
            }
        }
    }

    static byte[] encode(Role role) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        row.writeBytes(declaration(role.declaredBy()));
        for (Role.Grant grant : role.grants()) {
            row.write(grant.right().wire().getNumber() + (grant.isPrefix() ? 0 : RANGE));
            row.writeBytes(field(grant.span().start()));
            if (!grant.isPrefix()) {
                row.writeBytes(field(grant.span().end().orElse(Bytes.EMPTY)));
            }
        }
        return row.toByteArray();
    }

    private static byte[] declaration(String name) {
        if (name.isEmpty()) {
            return new byte[0];
        }
        byte[] field = field(Bytes.ofUtf8(name));
        return ByteBuffer.allocate(1 + field.length).put(DECLARED).put(field).array();
    }

    private static String declaration(ByteBuffer in) {
        boolean declared = in.hasRemaining() && in.get(0) == DECLARED;
        return declared ? new String(get(in.position(1)), StandardCharsets.UTF_8) : "";
    }

    private static byte[] field(Bytes bytes) {
        return put(ByteBuffer.allocate(LENGTH_BYTES + bytes.size()), bytes.array()).array();
    }

    private static Role role(String name, byte[] row) {
        return read(row, in -> {
            String declaredBy = declaration(in);
            List<Role.Grant> grants = new ArrayList<>();
            while (in.hasRemaining()) {
                byte number = in.get();
                Right right = Right.of(io.canvass.proto.kv.v1.Right.forNumber(number & ~RANGE))
                        .orElseThrow(() -> StoreException.damaged("a role grants the unknown right " + number));
                Bytes start = Bytes.wrap(get(in));
                grants.add(new Role.Grant(right, (number & RANGE) == 0
                        ? KeySpan.prefix(start)
                        : new KeySpan(start, Optional.of(Bytes.wrap(get(in))).filter(end -> end.size() > 0), 0)));
            }
            return new Role(name, grants, declaredBy);
        });
    }

    static byte[] encode(Principal principal) {
        byte kind = switch (principal.credential()) {
            case Credential.Token _ -> TOKEN;
            case Credential.Certificate _ -> CERTIFICATE;
            case Credential.Claims _ -> IDENTITY;
            case Credential.User user -> user.certificateOnly() ? CERTIFICATE_USER : USER;
        };
        byte[] credential = switch (principal.credential()) {
            case Credential.Token token -> token.sha256().array();
            case Credential.User user -> user.sha256().array();
            case Credential.Claims claims -> claims.issuer().getBytes(StandardCharsets.UTF_8);
            case Credential.Certificate(String identity) -> identity.getBytes(StandardCharsets.UTF_8);
        };
        List<byte[]> texts = new ArrayList<>();
        principal.leaseName().ifPresent(name -> {
            texts.add(name.getBytes(StandardCharsets.UTF_8));
            texts.add(switch (principal.credential()) {
                case Credential.User user -> user.salt().getBytes(StandardCharsets.UTF_8);
                case Credential.Claims claims -> claims(claims.required());
                case Credential.Token _, Credential.Certificate _ -> previous(principal.credential());
            });
        });
        principal.roles().forEach(role -> texts.add(role.getBytes(StandardCharsets.UTF_8)));
        int bytes = texts.stream().mapToInt(text -> LENGTH_BYTES + text.length).sum();
        byte[] declaration = declaration(principal.declaredBy());
        ByteBuffer row = ByteBuffer
                .allocate(declaration.length + 1 + LENGTH_BYTES + credential.length + 3 * Long.BYTES + bytes)
                .put(declaration);
        put(row.put(principal.leaseName().isPresent() ? (byte) (kind + WITH_LEASE_NAME) : kind), credential)
                .putLong(principal.expiresMillis())
                .putLong(principal.createdMillis())
                .putLong(principal.since());
        texts.forEach(text -> put(row, text));
        return row.array();
    }

    private static byte[] claims(Map<String, String> claims) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        claims.forEach((name, value) -> {
            text.writeBytes(field(Bytes.ofUtf8(name)));
            text.writeBytes(field(Bytes.ofUtf8(value)));
        });
        return text.toByteArray();
    }

    private static Map<String, String> claims(byte[] text) {
        Map<String, String> claims = new TreeMap<>();
        for (ByteBuffer in = ByteBuffer.wrap(text); in.hasRemaining(); ) {
            claims.put(new String(get(in), StandardCharsets.UTF_8), new String(get(in), StandardCharsets.UTF_8));
        }
        return claims;
    }

    private static byte[] previous(Credential credential) {
        List<Principal.Previous> all = credential instanceof Credential.Token token ? token.previous() : List.of();
        ByteBuffer text = ByteBuffer.allocate(all.size() * (AuthValidity.HASH_BYTES + Long.BYTES));
        all.forEach(one -> text.put(one.sha256().array()).putLong(one.untilMillis()));
        return text.array();
    }

    private static List<Principal.Previous> previous(byte[] text) {
        List<Principal.Previous> all = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(text); in.hasRemaining(); ) {
            byte[] hash = new byte[AuthValidity.HASH_BYTES];
            in.get(hash);
            all.add(new Principal.Previous(Bytes.wrap(hash), in.getLong()));
        }
        return all;
    }

    private static Principal principal(String name, byte[] row) {
        return read(row, in -> {
            String declaredBy = declaration(in);
            byte kind = in.get();
            boolean withLeaseName = kind > CERTIFICATE;
            byte[] credential = get(in);
            long expiresMillis = in.getLong();
            long createdMillis = in.getLong();
            long since = in.getLong();
            Optional<String> leaseName =
                    withLeaseName ? Optional.of(new String(get(in), StandardCharsets.UTF_8)) : Optional.empty();
            byte[] more = withLeaseName ? get(in) : new byte[0];
            Credential known = switch (withLeaseName ? kind - WITH_LEASE_NAME : kind) {
                case TOKEN -> new Credential.Token(Bytes.wrap(credential), previous(more));
                case USER -> new Credential.User(new String(more, StandardCharsets.UTF_8), Bytes.wrap(credential), false);
                case CERTIFICATE_USER -> new Credential.User("", Bytes.EMPTY, true);
                case CERTIFICATE -> new Credential.Certificate(new String(credential, StandardCharsets.UTF_8));
                case IDENTITY -> new Credential.Claims(new String(credential, StandardCharsets.UTF_8), claims(more));
                default -> throw StoreException.damaged("a principal has the unknown credential kind " + kind);
            };
            List<String> roles = new ArrayList<>();
            while (in.hasRemaining()) {
                roles.add(new String(get(in), StandardCharsets.UTF_8));
            }
            return new Principal(name, known, roles, expiresMillis, createdMillis, since, leaseName, declaredBy);
        });
    }

    private interface Reading<T> {
        T read(ByteBuffer in);
    }

    private static <T> T read(byte[] row, Reading<T> reading) {
        try {
            return reading.read(ByteBuffer.wrap(row));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw StoreException.damaged("a role or principal row is truncated after " + row.length + " bytes");
        }
    }

    private static ByteBuffer put(ByteBuffer row, byte[] bytes) {
        return row.putShort((short) bytes.length).put(bytes);
    }

    private static byte[] get(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return bytes;
    }
}
