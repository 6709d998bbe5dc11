package io.canvass.kv.store.model;

import java.io.IOException;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.EmptyStart;
import io.canvass.proto.kv.v1.MigrationStep;
import io.canvass.proto.kv.v1.Precondition;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.raft.core.Bytes;

/**
 * Parses commands strictly. A node that ignored an unknown field would diverge from its peers, so a command that is
 * only partly understood must not be applied.
 */
public final class Commands {
    /** The oldest protocol version that a peer may have. Every member therefore supports it. */
    public static final int FLOOR = 15;

    /** The newest protocol version, and the default of {@code kv.raft.protocol-version}. */
    public static final int NEWEST_VERSION = 16;

    /**
     * The largest raise of the revision, which exceeds every earlier raise. It is below 2^53, above which JSON parsers
     * may round integers.
     */
    public static final long MAX_REVISION_RAISE = 8_000_000_000_000_000L;

    private Commands() {}

    /**
     * Parses a command without copying its bytes. Call this before proposing bytes from another node, because an
     * invalid command halts every replica that applies it.
     *
     * @throws IllegalArgumentException if the bytes are malformed or contain an unknown kind or field
     */
    public static Command parse(Bytes data) {
        Command command;
        try {
            // Entries are immutable: keys and values need not be copied out of them.
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(data.array()).newCodedInput();
            in.enableAliasing(true);
            command = Command.parseFrom(in);
            in.checkLastTagWas(0);
        } catch (IOException e) {
            throw new IllegalArgumentException("its bytes are not a command (" + e.getMessage() + ")", e);
        }
        requireKnown(command, "the command");
        // Nearly all commands are puts and deletes, so check those directly instead of by reflection.
        switch (command.getKindCase()) {
            case PUT -> {
                requireKnown(command.getPut(), "its put");
                requireKnown(command.getPut().getPrecondition());
            }
            case DELETE -> {
                requireKnown(command.getDelete(), "its delete");
                requireKnown(command.getDelete().getPrecondition());
            }
            case RAISE_REVISION -> {
                requireKnown(command.getRaiseRevision(), "its raise of the revision");
                requireRaise(command.getRaiseRevision().getBy());
            }
            case KIND_NOT_SET -> throw new IllegalArgumentException("the command has no kind");
            case COMPACT, DELETE_RANGE, TXN, ADD, LEASE_GRANT, LEASE_RENEW, LEASE_REVOKE, LEASE_EXPIRE,
                    LOCK_ACQUIRE, LOCK_RELEASE, ROLE_PUT, ROLE_DELETE, PRINCIPAL_PUT, PRINCIPAL_DELETE, TOKEN_ROTATE,
                    FIRST_REVISION, LEASES_RENEW, MIGRATION, AUTH_EDIT, LEASE_CHECKPOINT, EMPTY_START ->
                requireAllKnown(command);
        }
        if (command.hasIdempotency()) {
            requireKnown(command.getIdempotency(), "its idempotency key");
            requireKnown(command.getIdempotency().getPart(), "its position in a series");
        }
        if (command.hasAuthority()) {
            requireKnown(command.getAuthority(), "its authority");
        }
        requireKnown(command.getTag(), "its tag");
        requireKnown(command.getAuthorship(), "its authorship");
        return command;
    }

    /** Whether the step must have {@code long_keys}. */
    public static boolean hasLongKeys(MigrationStep step) {
        return (step.hasLoad() ? step.getLoad().getKeyList() : step.getFollow().getEventList()).stream().anyMatch(key -> isLong(key.getKey()));
    }

    /** Whether the key is too long for a URL. */
    public static boolean isLong(ByteString key) {
        return key.size() > ApplyLimits.MAX_SHORT_KEY_BYTES;
    }

    /**
     * Builds the first command of a restored or recovered cluster. See {@link ClockRaise}.
     *
     * @param by from 1 to {@link #MAX_REVISION_RAISE}
     */
    public static Bytes raiseRevision(long by, long sinceMillis) {
        requireRaise(by);
        return Bytes.wrap(Command.newBuilder()
                .setRaiseRevision(RaiseRevision.newBuilder().setBy(by).setSinceMillis(sinceMillis).setShortScale(true))
                .build()
                .toByteArray());
    }

    /** Builds the command that makes a cluster that started empty refuse clients, or that confirms the empty start. */
    public static Command emptyStart(EmptyStartState state) {
        EmptyStart.Builder start = EmptyStart.newBuilder().setConfirmed(state == EmptyStartState.CONFIRMED);
        return Command.newBuilder().setEmptyStart(start).build();
    }

    private static void requireRaise(long by) {
        if (by < 1 || by > MAX_REVISION_RAISE) {
            throw new IllegalArgumentException(
                    "the revision can be raised by 1 to " + MAX_REVISION_RAISE + ", not by"
                            + " " + Long.toUnsignedString(by));
        }
    }

    private static void requireKnown(Precondition precondition) {
        requireKnown(precondition, "its precondition");
        requireKnown(precondition.getAnyOf(), "its list of revisions");
        requireKnown(precondition.getNoneOf(), "its list of revisions");
    }

    /** Checks nested messages recursively. Each look at a field is a reflective call, so it skips those that cannot be wrong. */
    private static void requireAllKnown(Message message) {
        Descriptor type = message.getDescriptorForType();
        for (OneofDescriptor choice : type.getRealOneofs()) {
            FieldDescriptor chosen = message.getOneofFieldDescriptor(choice);
            if (chosen != null && mayBeUnknown(chosen)) {
                requireAllKnown(chosen, message.getField(chosen));
            }
        }
        for (FieldDescriptor field : type.getFields()) {
            if (field.getRealContainingOneof() != null || !mayBeUnknown(field)) {
                continue;
            }
            if (field.isRepeated()) {
                for (Object item : (List<?>) message.getField(field)) {
                    requireAllKnown(field, item);
                }
            } else if (!field.hasPresence() || message.hasField(field)) {
                requireAllKnown(field, message.getField(field));
            }
        }
    }

    private static boolean mayBeUnknown(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE || field.getJavaType() == FieldDescriptor.JavaType.ENUM;
    }

    private static void requireAllKnown(FieldDescriptor field, Object value) {
        if (value instanceof Message message) {
            requireKnown(message, "its " + field.getName());
            requireAllKnown(message);
        } else if (value instanceof EnumValueDescriptor word && word.getIndex() < 0) {
            throw new IllegalArgumentException(
                    "its " + field.getName() + " has the unknown number " + word.getNumber());
        }
    }

    private static void requireKnown(Message message, String what) {
        if (!message.getUnknownFields().isEmpty()) {
            throw new IllegalArgumentException(
                    what + " has the unknown fields " + message.getUnknownFields().asMap().keySet());
        }
    }
}
