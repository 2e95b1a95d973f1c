package io.jangada.sim.testkit;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A correct state machine, whose subclasses in the tests plant one bug each. */
class Ledger implements StateMachine<String> {
    Map<String, Long> balances = new TreeMap<>();
    long total;

    static Bytes command(Random random) {
        String account = "a" + random.nextInt(4);
        return Bytes.utf8(
                random.nextInt(4) == 0
                        ? "close " + account
                        : "deposit " + account + " " + (1 + random.nextInt(9)));
    }

    @Override
    public String apply(long index, Bytes command) {
        String[] words = command.text().split(" ", -1);
        return words[0].equals("close")
                ? close(words[1])
                : deposit(words[1], Long.parseLong(words[2]));
    }

    String deposit(String account, long amount) {
        total += amount;
        return "balance " + balances.merge(account, amount, Long::sum);
    }

    String close(String account) {
        long balance = balances.getOrDefault(account, 0L);
        balances.remove(account);
        total -= balance;
        return "paid " + balance;
    }

    boolean balanced() {
        return total == balances.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public @Nullable Image snapshot() {
        return Image.of(Bytes.utf8(encode(total, balances)));
    }

    static String encode(long total, Map<String, Long> balances) {
        StringBuilder text = new StringBuilder().append(total);
        balances.forEach((account, balance) -> text.append(" " + account + " " + balance));
        return text.toString();
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> {
            balances.clear();
            load(bytes.text());
        });
    }

    void load(String text) {
        String[] words = text.split(" ", -1);
        total = Long.parseLong(words[0]);
        for (int i = 1; i + 1 < words.length; i += 2) {
            balances.put(words[i], Long.parseLong(words[i + 1]));
        }
    }
}
