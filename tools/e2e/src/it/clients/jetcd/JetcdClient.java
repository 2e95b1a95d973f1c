import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Exercises a cluster with jetcd and checks each response. Arguments: the http:// endpoints. */
final class JetcdClient {
    private JetcdClient() {}

    public static void main(String[] endpoints) throws Exception {
        try (Client client = Client.builder().endpoints(endpoints).build()) {
            keys(client.getKVClient());
            leases(client);
            watches(client);
            locksAndElections(client);
            users(client);
            List<Member> members = client.getClusterClient().listMember().get().getMembers();
            same(endpoints.length, members.size());
            for (String endpoint : endpoints) {
                StatusResponse status = client.getMaintenanceClient().statusMember(endpoint).get();
                same(true, status.getDbSize() > 0);
            }
        }
        String unready = System.getProperty("unready");
        if (unready != null) {
            besideUnreadyMember("round_robin", unready, endpoints[0]);
            besideUnreadyMember("pick_first", unready, endpoints[0]);
        }
        System.out.println("all is as it should be");
        System.exit(0);
    }

    /** Concurrent puts are each applied once, for long enough to meet the first endpoint. */
    private static void besideUnreadyMember(String policy, String... endpoints) throws Exception {
        try (Client client =
                Client.builder().endpoints(endpoints).loadBalancerPolicy(policy).build()) {
            KV kv = client.getKVClient();
            long puts = 0;
            long start = System.nanoTime();
            while (System.nanoTime() - start < 2_000_000_000L) {
                for (var put :
                        Stream.generate(() -> kv.put(bytes(policy), bytes("x")))
                                .limit(8)
                                .toList()) {
                    put.get();
                    puts++;
                }
            }
            same(puts, kv.get(bytes(policy)).get().getKvs().getFirst().getVersion());
        }
    }

    private static void same(Object expected, Object is) {
        if (!expected.equals(is)) {
            throw new AssertionError("expected " + expected + ", but it is " + is);
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text.getBytes());
    }

    private static void keys(KV kv) throws Exception {
        kv.put(bytes("a"), bytes("1")).get();
        same("1", kv.get(bytes("a")).get().getKvs().getFirst().getValue().toString());
        kv.put(bytes("p/1"), bytes("x")).get();
        kv.put(bytes("p/2"), bytes("y")).get();
        GetOption prefix = GetOption.builder().isPrefix(true).withLimit(1).build();
        same(2L, kv.get(bytes("p/"), prefix).get().getCount());
        DeleteOption all = DeleteOption.builder().isPrefix(true).withPrevKV(true).build();
        same(2, kv.delete(bytes("p/"), all).get().getPrevKvs().size());
        same(
                true,
                kv.txn()
                        .If(new Cmp(bytes("a"), Cmp.Op.EQUAL, CmpTarget.value(bytes("1"))))
                        .Then(Op.put(bytes("a"), bytes("2"), PutOption.DEFAULT))
                        .Else(Op.get(bytes("a"), GetOption.DEFAULT))
                        .commit()
                        .get()
                        .isSucceeded());
    }

    private static void leases(Client client) throws Exception {
        Lease leases = client.getLeaseClient();
        long id = leases.grant(30).get().getID();
        PutOption leased = PutOption.builder().withLeaseId(id).build();
        client.getKVClient().put(bytes("leased"), bytes("x"), leased).get();
        same(30L, leases.keepAliveOnce(id).get().getTTL());
        LeaseOption keys = LeaseOption.builder().withAttachedKeys().build();
        same(1, leases.timeToLive(id, keys).get().getKeys().size());
        leases.revoke(id).get();
        same(0L, client.getKVClient().get(bytes("leased")).get().getCount());
    }

    private static void watches(Client client) throws Exception {
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        WatchOption option = WatchOption.builder().isPrefix(true).withPrevKV(true).build();
        try (Watch.Watcher _ =
                client.getWatchClient()
                        .watch(bytes("w/"), option, batch -> events.addAll(batch.getEvents()))) {
            // jetcd does not report when the watch is created, so write until an event arrives.
            WatchEvent last = null;
            for (int i = 0; last == null; i++) {
                client.getKVClient().put(bytes("w/1"), bytes("x" + i)).get();
                last = events.poll(100, TimeUnit.MILLISECONDS);
            }
            client.getKVClient().delete(bytes("w/1")).get();
            while (last.getEventType() != WatchEvent.EventType.DELETE) {
                last = events.poll(30, TimeUnit.SECONDS);
            }
            same(true, last.getPrevKV().getValue().toString().startsWith("x"));
        }
    }

    private static void locksAndElections(Client client) throws Exception {
        long id = client.getLeaseClient().grant(30).get().getID();
        ByteSequence key = client.getLockClient().lock(bytes("lock"), id).get().getKey();
        same(1L, client.getKVClient().get(key).get().getCount());
        client.getLockClient().unlock(key).get();
        Election election = client.getElectionClient();
        var leader = election.campaign(bytes("boss"), id, bytes("one")).get().getLeader();
        KeyValue shown = election.leader(bytes("boss")).get().getKv();
        same("one", shown.getValue().toString());
        election.resign(leader).get();
        client.getLeaseClient().revoke(id).get();
    }

    private static void users(Client client) throws Exception {
        var auth = client.getAuthClient();
        auth.roleAdd(bytes("reader")).get();
        auth.roleGrantPermission(bytes("reader"), bytes("a"), bytes("c"), Permission.Type.READ)
                .get();
        auth.userAdd(bytes("ana"), bytes("password")).get();
        auth.userGrantRole(bytes("ana"), bytes("reader")).get();
        same(List.of("reader"), auth.userGet(bytes("ana")).get().getRoles());
        auth.userDelete(bytes("ana")).get();
        auth.roleDelete(bytes("reader")).get();
    }
}
