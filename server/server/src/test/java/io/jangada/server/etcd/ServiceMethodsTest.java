package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;

import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

final class ServiceMethodsTest {
    @Test
    void everyMethodOfAServedServiceIsBound(@TempDir Path directory) throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            List<ServiceMethod> bound =
                    member.services().methods().stream()
                            .filter(method -> !method.name().startsWith("grpc.reflection."))
                            .toList();
            assertThat(
                            bound.stream()
                                    .map(ServiceMethodsTest::declarationOf)
                                    .flatMap(method -> method.getService().getMethods().stream())
                                    .distinct())
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(
                            bound.stream().map(ServiceMethodsTest::declarationOf).toList());
        }
    }

    private static Descriptors.MethodDescriptor declarationOf(ServiceMethod method) {
        return ((ProtoMethodDescriptorSupplier)
                        Objects.requireNonNull(method.descriptor().getSchemaDescriptor()))
                .getMethodDescriptor();
    }
}
