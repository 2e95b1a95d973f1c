package io.jangada.transport.internal.socket;

import io.grpc.Status;

import java.util.Objects;

/**
 * Explains a failure to link against the gRPC that the application has chosen. Version numbers only
 * go into the message: a jar with merged dependencies has none, and some mixed versions do work.
 */
public final class GrpcVersions {
    /** The oldest version with which the transport is tested. */
    public static final String OLDEST = "1.58";

    private GrpcVersions() {}

    public static IllegalStateException incompatible(LinkageError cause) {
        return new IllegalStateException(describe(cause), cause);
    }

    public static String describe(LinkageError cause) {
        return ("the transport cannot run on grpc-api %s, grpc-core %s and grpc-netty-shaded %s"
                        + " (%s); all three must have the same version, %s or later (1.68 for Unix"
                        + " domain sockets): import io.grpc:grpc-bom in the application's"
                        + " dependencyManagement")
                .formatted(
                        versionOf(Status.class.getName()),
                        versionOf("io.grpc.internal.GrpcUtil"),
                        versionOf("io.grpc.netty.shaded.io.grpc.netty.NegotiationType"),
                        cause,
                        OLDEST);
    }

    /** A class on the module path has no manifest attributes, but its module has a version. */
    private static String versionOf(String className) {
        try {
            Class<?> type = Class.forName(className, false, GrpcVersions.class.getClassLoader());
            String version =
                    type.getModule().isNamed()
                            ? type.getModule().getDescriptor().rawVersion().orElse(null)
                            : type.getPackage().getImplementationVersion();
            return Objects.requireNonNullElse(version, "(unknown version)");
        } catch (ClassNotFoundException | LinkageError missing) {
            return "(missing)";
        }
    }
}
