package io.canvass.kv.etcd.call;

import java.util.List;
import java.util.Objects;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** The methods of the etcd API. The other gRPC services of the node belong to the peer port. */
@Component
public final class Services {
    private final List<ServerMethodDefinition<?, ?>> methods;

    Services(ObjectProvider<BindableService> all) {
        methods = all.stream(type -> type.getPackageName().startsWith("io.canvass.kv.etcd."))
                .flatMap(service -> service.bindService().getMethods().stream())
                .toList();
    }

    public List<ServerMethodDefinition<?, ?>> methods() {
        return methods;
    }

    /** An empty request of the method. */
    public static Message requestOf(MethodDescriptor<?, ?> method) {
        return (Message) Objects.requireNonNull(((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype());
    }
}
