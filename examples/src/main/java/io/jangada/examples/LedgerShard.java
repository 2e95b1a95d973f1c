package io.jangada.examples;

import io.jangada.node.RaftCodec;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TypedStateMachine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;

/** The balances of the accounts in one shard of the {@link ShardedLedger}. */
final class LedgerShard
        implements TypedStateMachine<LedgerShard.Deposit, Long>, StreamingStateMachine<Long> {
    static final RaftCodec<Deposit> DEPOSITS =
            RaftCodec.ofText("deposit", Deposit::format, Deposit::parse);

    record Deposit(int account, long cents) {
        String format() {
            return account + " " + cents;
        }

        static Deposit parse(String text) {
            String[] words = text.split(" ", 2);
            return new Deposit(Integer.parseInt(words[0]), Long.parseLong(words[1]));
        }
    }

    private final Map<Integer, Long> balances = new TreeMap<>();

    @Override
    public Long apply(long index, Deposit deposit) {
        return balances.merge(deposit.account(), deposit.cents(), Long::sum);
    }

    @Override
    public RaftCodec<Deposit> commandCodec() {
        return DEPOSITS;
    }

    @Override
    public RaftCodec<Long> resultCodec() {
        return RaftCodec.ofLong();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(balances.size());
        for (Map.Entry<Integer, Long> balance : balances.entrySet()) {
            data.writeInt(balance.getKey());
            data.writeLong(balance.getValue());
        }
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        balances.clear();
        for (int left = data.readInt(); left > 0; left--) {
            balances.put(data.readInt(), data.readLong());
        }
    }

    Map<Integer, Long> balances() {
        return Map.copyOf(balances);
    }
}
