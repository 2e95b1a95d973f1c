package io.jangada.e2e.clients;

import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MemberEnvironment;

import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the cases of all clients on one cluster, whose members then start and warm up once. A case
 * uses keys of its own, and restarts each member that it kills. The cases of curl need an empty
 * store, and those of Patroni enable authentication.
 */
@Tag("long")
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
final class ClientsIT {
    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.withUser(new MemberEnvironment.Loopback(), "root", "secret");

    @Nested
    @Order(1)
    final class WithCurl extends CurlCases {}

    @Nested
    @Order(2)
    final class WithEtcdctl extends EtcdctlCases {}

    @Nested
    @Order(3)
    final class WithLibraries extends ClientLibraryCases {}

    @Nested
    @Order(4)
    final class ExactlyOnce extends ExactlyOnceCases {}

    @Nested
    @Order(5)
    final class Watches extends WatcherCases {}

    @Nested
    @Order(6)
    final class Leases extends LeaseCases {}

    @Nested
    @Order(7)
    final class Fsyncs extends FsyncCountCases {}

    @Nested
    @Order(8)
    final class BadInput extends BadInputCases {}

    @Nested
    @Order(9)
    final class WithPatroni extends PatroniCases {}
}
