package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;

import io.grpc.ManagedChannel;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.BlockingClientCall;
import io.jangada.frontend.gateway.GatewayRouteTable;
import io.jangada.server.console.ConsoleRouteTable;
import io.jangada.server.console.ConsoleRoutes;
import io.jangada.server.monitor.HealthEndpoints;
import io.jangada.testing.Await;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Lists a member's routes from its own tables, so that no test has to name a new route. */
final class RouteTable {
    private final BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> reflection;
    private final Map<String, FileDescriptorProto> received = new HashMap<>();
    private final Map<String, FileDescriptor> linked = new HashMap<>();

    private RouteTable(ManagedChannel member) {
        reflection = ServerReflectionGrpc.newBlockingV2Stub(member).serverReflectionInfo();
    }

    static List<Route> read(ManagedChannel member) throws Exception {
        Map<String, MethodDescriptor> methods = new RouteTable(member).readMethods();
        Function<String, MethodDescriptor> named =
                name -> Objects.requireNonNull(methods.get(name), name);
        List<Route> routes = new ArrayList<>();
        methods.forEach(
                (name, method) -> routes.add(Route.of(Route.Transport.GRPC, "/" + name, method)));
        GatewayRouteTable.methods()
                .forEach((path, name) -> {
                    routes.add(Route.of(Route.Transport.JSON, path, named.apply(name)));
                    routes.add(Route.of(Route.Transport.WEBSOCKET, path, named.apply(name)));
                });
        ConsoleRouteTable.methods()
                .forEach((path, name) ->
                        routes.add(Route.of(Route.Transport.CONSOLE, path, named.apply(name))));
        for (String path : pages()) {
            routes.add(Route.page(Route.Transport.PAGE, path));
            routes.add(Route.page(Route.Transport.PAGE_HTTP2, path));
        }
        return routes;
    }

    @SuppressWarnings("NullAway") // The handlers are never called, so they need no member.
    private static Set<String> pages() {
        Set<String> paths = new TreeSet<>(new HealthEndpoints(null, null, null).routes().keySet());
        paths.add(ConsoleRoutes.PATH);
        return paths;
    }

    private Map<String, MethodDescriptor> readMethods() throws Exception {
        Map<String, MethodDescriptor> methods = new TreeMap<>();
        ServerReflectionResponse services =
                ask(ServerReflectionRequest.newBuilder().setListServices(""));
        for (ServiceResponse service : services.getListServicesResponse().getServiceList()) {
            String name = service.getName();
            // The older name of reflection has no file of its own.
            fileOf(name.replace(".v1alpha.", ".v1."))
                    .findServiceByName(name.substring(name.lastIndexOf('.') + 1))
                    .getMethods()
                    .forEach(method -> methods.put(name + "/" + method.getName(), method));
        }
        reflection.halfClose();
        assertThat(reflection.read()).isNull();
        return methods;
    }

    /** The response has the service's file first, and then the files that it imports. */
    private FileDescriptor fileOf(String service) throws Exception {
        ServerReflectionResponse response =
                ask(ServerReflectionRequest.newBuilder().setFileContainingSymbol(service));
        List<FileDescriptorProto> files = new ArrayList<>();
        for (ByteString bytes : response.getFileDescriptorResponse().getFileDescriptorProtoList()) {
            files.add(FileDescriptorProto.parseFrom(bytes));
        }
        files.forEach(file -> received.put(file.getName(), file));
        return link(files.getFirst().getName());
    }

    private FileDescriptor link(String name) throws Exception {
        FileDescriptor file = linked.get(name);
        if (file == null) {
            FileDescriptorProto source = Objects.requireNonNull(received.get(name), name);
            List<FileDescriptor> imports = new ArrayList<>();
            for (String imported : source.getDependencyList()) {
                imports.add(link(imported));
            }
            file = FileDescriptor.buildFrom(source, imports.toArray(FileDescriptor[]::new));
            linked.put(name, file);
        }
        return file;
    }

    private ServerReflectionResponse ask(ServerReflectionRequest.Builder request) throws Exception {
        assertThat(reflection.write(request.build())).isTrue();
        return reflection.read(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
