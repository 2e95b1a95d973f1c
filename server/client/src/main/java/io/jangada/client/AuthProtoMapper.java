package io.jangada.client;

import io.jangada.api.etcdserverpb.AuthRoleGetResponse;
import io.jangada.api.etcdserverpb.AuthRoleListResponse;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserGetResponse;
import io.jangada.api.etcdserverpb.AuthUserListResponse;

/** Converts between the protobuf messages of the Auth service and the client's public types. */
final class AuthProtoMapper {
    private AuthProtoMapper() {}

    static Users.Status fromProto(AuthStatusResponse response) {
        return new Users.Status(
                ProtoMapper.fromProto(response.getHeader()),
                response.getEnabled(),
                response.getAuthRevision());
    }

    static Users.Names fromProto(AuthUserGetResponse response) {
        return new Users.Names(
                ProtoMapper.fromProto(response.getHeader()), response.getRolesList());
    }

    static Users.Names fromProto(AuthUserListResponse response) {
        return new Users.Names(
                ProtoMapper.fromProto(response.getHeader()), response.getUsersList());
    }

    static Users.Names fromProto(AuthRoleListResponse response) {
        return new Users.Names(
                ProtoMapper.fromProto(response.getHeader()), response.getRolesList());
    }

    static Users.Role fromProto(AuthRoleGetResponse response) {
        return new Users.Role(
                ProtoMapper.fromProto(response.getHeader()),
                response.getPermList().stream().map(AuthProtoMapper::fromProto).toList());
    }

    private static Permission fromProto(io.jangada.api.authpb.Permission permission) {
        Range range = Range.between(permission.getKey(), permission.getRangeEnd());
        return switch (permission.getPermType()) {
            case READ -> new Permission(range, Permission.Type.READ);
            case WRITE -> new Permission(range, Permission.Type.WRITE);
            case READWRITE -> new Permission(range, Permission.Type.READWRITE);
            case UNRECOGNIZED ->
                    throw new IllegalArgumentException(
                            "the response has an unknown permission type: "
                                    + permission.getPermTypeValue());
        };
    }

    static io.jangada.api.authpb.Permission toProto(Permission permission) {
        return io.jangada.api.authpb.Permission.newBuilder()
                .setKey(permission.range().key())
                .setRangeEnd(permission.range().end())
                .setPermType(
                        io.jangada.api.authpb.Permission.Type.valueOf(permission.type().name()))
                .build();
    }
}
