package com.example.ledger;

import com.example.ledger.Command.Deposit;
import com.example.ledger.Command.Transfer;

import io.jangada.node.RaftCodec;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TypedStateMachine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The replicated state. The member's apply thread makes every call, so it needs no locks. */
final class Ledger
        implements TypedStateMachine<Command, Ledger.Result>, StreamingStateMachine<Ledger.Result> {
    enum Result {
        OK,
        INSUFFICIENT_FUNDS,
        LEDGER_FULL
    }

    // Sorted, so that equal states give equal snapshots. Empty accounts have no entry.
    private final SortedMap<String, Long> balances = new TreeMap<>();
    private long deposited;

    @Override
    public RaftCodec<Command> commandCodec() {
        return Command.CODEC;
    }

    @Override
    public Result apply(long index, Command command) {
        return switch (command) {
            case Deposit(String account, long amount) -> deposit(account, amount);
            case Transfer(String from, String to, long amount) -> transfer(from, to, amount);
        };
    }

    private Result deposit(String account, long amount) {
        if (amount > Long.MAX_VALUE - deposited) {
            return Result.LEDGER_FULL; // No balance can overflow if the total does not.
        }
        deposited += amount;
        balances.merge(account, amount, Long::sum);
        return Result.OK;
    }

    private Result transfer(String from, String to, long amount) {
        long remaining = balances.getOrDefault(from, 0L) - amount;
        if (remaining < 0) {
            return Result.INSUFFICIENT_FUNDS;
        }
        if (remaining == 0) {
            balances.remove(from);
        } else {
            balances.put(from, remaining);
        }
        balances.merge(to, amount, Long::sum);
        return Result.OK;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(deposited);
        data.writeInt(balances.size());
        for (Map.Entry<String, Long> account : balances.entrySet()) {
            data.writeUTF(account.getKey());
            data.writeLong(account.getValue());
        }
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        deposited = data.readLong();
        balances.clear();
        for (int count = data.readInt(); count > 0; count--) {
            balances.put(data.readUTF(), data.readLong());
        }
    }

    @Override
    public RaftCodec<Result> resultCodec() {
        return RaftCodec.ofText("ledger-result", Result::name, Result::valueOf);
    }

    /** Returns a copy, which another thread may use while later commands are applied. */
    SortedMap<String, Long> balances() {
        return new TreeMap<>(balances);
    }

    /** Returns whether the accounts hold exactly what was deposited, and none is overdrawn. */
    boolean isBalanced() {
        return balances.values().stream().allMatch(balance -> balance > 0)
                && balances.values().stream().mapToLong(Long::longValue).sum() == deposited;
    }
}
