package io.jangada.bench.cluster;

import com.google.protobuf.ByteString;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.authpb.Permission;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Turns on authentication with passwords and the products' default tokens. */
public final class Logins {
    private static final String ROOT = "root";
    private static final String WRITER = "writer";

    private Logins() {}

    /** From now on, the load runs as a user that may write only its keys, and the rest as root. */
    public static void enable(BenchCluster cluster) {
        var auth = stub(cluster);
        enable(auth, "key-", "key.");
        cluster.channels.useLogin(logIn(auth, ROOT));
        cluster.goClient.logInAs(WRITER);
    }

    /**
     * From now on, the load logs in as a user that may write only this range. The rest has the role
     * root by the client certificate, which also a restarted member accepts.
     */
    public static void enableBesideCertificate(BenchCluster cluster, String from, String end) {
        enable(stub(cluster), from, end, BenchCertificates.CLIENT);
        cluster.goClient.logInAs(WRITER);
    }

    private static AuthGrpc.AuthBlockingStub stub(BenchCluster cluster) {
        return AuthGrpc.newBlockingStub(cluster.control()).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private static void enable(
            AuthGrpc.AuthBlockingStub auth, String from, String end, String... administrators) {
        for (String name : List.of(ROOT, WRITER)) {
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
        }
        for (String name : administrators) {
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
            auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(ROOT).build());
        }
        var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(WRITER);
        grant.getPermBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(ByteString.copyFromUtf8(from))
                .setRangeEnd(ByteString.copyFromUtf8(end));
        auth.roleGrantPermission(grant.build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static ClientInterceptor logIn(AuthGrpc.AuthBlockingStub auth, String name) {
        var login = AuthenticateRequest.newBuilder().setName(name).setPassword(name);
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(login.build()).getToken());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
