package com.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.ledger.Command.Deposit;
import com.example.ledger.Ledger.Result;

import io.jangada.embedded.ClientPort;
import io.jangada.embedded.RaftClient;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.embedded.RaftQuery;
import io.jangada.node.RaftCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class ShardsTest {
    static final RaftQuery<String, Long> BALANCE =
            RaftQuery.of("balance", RaftCodec.ofString(), RaftCodec.ofLong());

    static RaftNodeBuilder<Result> newShard() {
        Ledger ledger = new Ledger();
        return RaftNode.builder(ledger)
                .query(BALANCE, account -> ledger.balances().getOrDefault(account, 0L));
    }

    @Test
    void clientReachesEachShard(@TempDir Path directory) throws IOException {
        List<String> addresses = ClusterIT.freeAddresses(2);
        String peerAddress = addresses.get(0);
        String clientAddress = addresses.get(1);
        RaftHost<Result> host =
                RaftHost.builder(replica -> newShard())
                        .cluster("ledger")
                        .directory(directory)
                        .address(peerAddress)
                        .serveClients(ClientPort.at(clientAddress))
                        .start();
        try (host;
                var client =
                        RaftClient.builder(Command.CODEC, new Ledger().resultCodec())
                                .cluster("ledger")
                                .seeds(clientAddress)
                                .build()) {
            host.createGroup(1, List.of(peerAddress)).join();
            host.createGroup(2, List.of(peerAddress)).join();

            client.propose(1, new Deposit("anna", 10)).join().orElseThrow();
            assertEquals(10, client.query(1, BALANCE, "anna").join());
            assertEquals(0, client.query(2, BALANCE, "anna").join());
        }
    }
}
