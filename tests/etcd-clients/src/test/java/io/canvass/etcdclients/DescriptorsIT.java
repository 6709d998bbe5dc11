package io.canvass.etcdclients;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.canvass.proto.etcd.AuthProto;
import io.canvass.proto.etcd.ClusterProto;
import io.canvass.proto.etcd.ElectionProto;
import io.canvass.proto.etcd.HeaderProto;
import io.canvass.proto.etcd.KvProto;
import io.canvass.proto.etcd.LeaseProto;
import io.canvass.proto.etcd.LockProto;
import io.canvass.proto.etcd.MvccProto;
import io.canvass.proto.etcd.PermissionProto;
import io.canvass.proto.etcd.WatchProto;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.lock.LockRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares our definitions of etcd's API with jetcd's: the names, numbers and types of all methods, fields and constants. */
@Tag("full")
class DescriptorsIT {
    private final Map<String, String> ours = definitions(
            HeaderProto.getDescriptor(), MvccProto.getDescriptor(), KvProto.getDescriptor(), WatchProto.getDescriptor(),
            LeaseProto.getDescriptor(), ClusterProto.getDescriptor(), LockProto.getDescriptor(), ElectionProto.getDescriptor(),
            AuthProto.getDescriptor(), PermissionProto.getDescriptor());
    private final Map<String, String> theirs = definitions(
            KeyValue.getDescriptor().getFile(), RangeRequest.getDescriptor().getFile(), LockRequest.getDescriptor().getFile(),
            CampaignRequest.getDescriptor().getFile(), Permission.getDescriptor().getFile());

    @Test
    void weDifferFromJetcdOnlyInWhatEtcdAddedLater() {
        assertThat(onlyIn(ours, theirs)).containsExactlyInAnyOrder(
                "AlarmType.CORRUPT 2",
                "Auth.AuthStatus AuthStatusRequest -> AuthStatusResponse",
                "AuthStatusResponse.header 1 ResponseHeader",
                "AuthStatusResponse.enabled 2 BOOL",
                "AuthStatusResponse.authRevision 3 UINT64",
                "AuthUserAddRequest.options 3 authpb.UserAddOptions",
                "AuthUserAddRequest.hashedPassword 4 STRING",
                "AuthUserChangePasswordRequest.hashedPassword 3 STRING",
                "authpb.UserAddOptions.no_password 1 BOOL",
                "Compare.CompareTarget.LEASE 4",
                "Compare.lease 8 INT64 in target_union",
                "KV.RangeStream RangeRequest -> stream RangeStreamResponse",
                "RangeStreamResponse.range_response 1 RangeResponse",
                "Lease.LeaseLeases LeaseLeasesRequest -> LeaseLeasesResponse",
                "LeaseLeasesResponse.header 1 ResponseHeader",
                "LeaseLeasesResponse.leases 2 repeated LeaseStatus",
                "LeaseStatus.ID 1 INT64",
                "MemberListRequest.linearizable 1 BOOL",
                "StatusResponse.storageVersion 11 STRING",
                "StatusResponse.dbSizeQuota 12 INT64",
                "WatchCreateRequest.watch_id 7 INT64",
                "WatchCreateRequest.fragment 8 BOOL",
                "WatchResponse.fragment 7 BOOL");
    }

    @Test
    void weLackOnlyCallsThatWeDoNotServe() {
        Set<String> ourTypes = ours.keySet().stream().map(DescriptorsIT::owner).collect(Collectors.toSet());
        Map<String, String> ofOurTypes = new TreeMap<>(theirs);
        ofOurTypes.keySet().removeIf(name -> !ourTypes.contains(owner(name)));
        // Only jetcd declares this method. etcd does not have it.
        ofOurTypes.remove("etcdserverpb.Watch.Progress");
        assertThat(onlyIn(ofOurTypes, ours)).allSatisfy(definition -> assertThat(definition)
                .matches("(Cluster\\.Member(Add|Remove|Update|Promote)|Maintenance\\.Hash).*"));
    }

    private static List<String> onlyIn(Map<String, String> these, Map<String, String> others) {
        return these.entrySet().stream()
                .filter(definition -> !definition.getValue().equals(others.get(definition.getKey())))
                .map(definition -> (definition.getKey() + " " + definition.getValue()).replace("etcdserverpb.", ""))
                .toList();
    }

    private static String owner(String name) {
        return name.substring(0, name.lastIndexOf('.'));
    }

    /** By full name. */
    private static Map<String, String> definitions(FileDescriptor... files) {
        Map<String, String> definitions = new TreeMap<>();
        for (FileDescriptor file : files) {
            file.getMessageTypes().forEach(message -> add(message, definitions));
            file.getEnumTypes().forEach(type -> add(type, definitions));
            file.getServices().stream().flatMap(service -> service.getMethods().stream()).forEach(method -> definitions.put(
                    method.getFullName(),
                    (method.isClientStreaming() ? "stream " : "") + method.getInputType().getFullName() + " -> "
                            + (method.isServerStreaming() ? "stream " : "") + method.getOutputType().getFullName()));
        }
        return definitions;
    }

    private static void add(Descriptor message, Map<String, String> definitions) {
        message.getNestedTypes().forEach(nested -> add(nested, definitions));
        message.getEnumTypes().forEach(type -> add(type, definitions));
        for (FieldDescriptor field : message.getFields()) {
            String type = switch (field.getType()) {
                case MESSAGE -> field.getMessageType().getFullName();
                case ENUM -> field.getEnumType().getFullName();
                default -> field.getType().name();
            };
            String oneof = field.getContainingOneof() == null ? "" : " in " + field.getContainingOneof().getName();
            definitions.put(field.getFullName(), field.getNumber() + (field.isRepeated() ? " repeated " : " ") + type + oneof);
        }
    }

    private static void add(EnumDescriptor type, Map<String, String> definitions) {
        type.getValues().forEach(value -> definitions.put(type.getFullName() + "." + value.getName(), Integer.toString(value.getNumber())));
    }
}
