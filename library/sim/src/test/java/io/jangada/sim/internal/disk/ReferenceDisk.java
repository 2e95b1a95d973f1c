package io.jangada.sim.internal.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A simple reference model of {@link SimDisk}. Each directory change, and each 512-byte sector that
 * changed since its last fsync, may or may not survive a power cut. It compares all bytes, and
 * identifies files by number.
 */
final class ReferenceDisk {
    private final TreeMap<Integer, byte[]> now = new TreeMap<>();
    private final TreeMap<Integer, byte[]> forced = new TreeMap<>();
    final TreeMap<String, Integer> names = new TreeMap<>();
    private final TreeMap<String, Integer> forcedNames = new TreeMap<>();
    private final List<String[]> changes = new ArrayList<>();
    private int numbers;

    void create(String file, int bytes) {
        if (!names.containsKey(file)) {
            int number = numbers++;
            names.put(file, number);
            forced.put(number, new byte[0]);
            changes.add(new String[] {"put", file, String.valueOf(number)});
        }
        now.put(at(names, file), new byte[bytes]);
    }

    void write(String file, int position, byte[] bytes) {
        byte[] old = at(now, at(names, file));
        byte[] fresh = new byte[Math.max(old.length, position + bytes.length)];
        for (int i = 0; i < old.length; i++) {
            fresh[i] = old[i];
        }
        for (int i = 0; i < bytes.length; i++) {
            fresh[position + i] = bytes[i];
        }
        now.put(at(names, file), fresh);
    }

    void truncate(String file, int bytes) {
        byte[] old = at(now, at(names, file));
        byte[] fresh = new byte[Math.min(bytes, old.length)];
        for (int i = 0; i < fresh.length; i++) {
            fresh[i] = old[i];
        }
        now.put(at(names, file), fresh);
    }

    void force(String file) {
        forced.put(at(names, file), at(now, at(names, file)).clone());
    }

    void forceDirectory() {
        forcedNames.clear();
        forcedNames.putAll(names);
        changes.clear();
    }

    void rename(String from, String to) {
        int number = at(names, from);
        names.remove(from);
        names.put(to, number);
        changes.add(new String[] {"move", from, to, String.valueOf(number)});
    }

    void delete(String file) {
        names.remove(file);
        changes.add(new String[] {"delete", file});
    }

    byte[] contents(String file) {
        return at(now, at(names, file));
    }

    /** Returns a label for each item that is not yet durable. */
    List<String> pending() {
        List<String> pending = new ArrayList<>();
        TreeSet<Integer> reachable = new TreeSet<>(names.values());
        reachable.addAll(forcedNames.values());
        for (String[] change : changes) {
            if (!change[0].equals("delete")) {
                reachable.add(Integer.valueOf(change[change.length - 1]));
            }
        }
        for (int number : reachable) {
            byte[] fresh = at(now, number);
            if (fresh.length != at(forced, number).length) {
                pending.add("size " + number);
            }
            for (int unit = 0; unit * 512 < fresh.length; unit++) {
                if (differs(number, unit)) {
                    pending.add("unit " + number + " " + unit);
                }
            }
        }
        for (int i = 0; i < changes.size(); i++) {
            pending.add("name " + i);
        }
        return pending;
    }

    private boolean differs(int number, int unit) {
        byte[] fresh = at(now, number);
        byte[] old = at(forced, number);
        for (int at = unit * 512; at < Math.min(unit * 512 + 512, fresh.length); at++) {
            if (fresh[at] != (at < old.length ? old[at] : 0)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the directory, as text, after a power cut that the items with these labels survive.
     */
    String after(Set<String> surviving) {
        TreeMap<String, Integer> found = new TreeMap<>(forcedNames);
        for (int i = 0; i < changes.size(); i++) {
            String[] change = changes.get(i);
            if (surviving.contains("name " + i)) {
                if (!change[0].equals("put")) {
                    found.remove(change[1]);
                }
                if (!change[0].equals("delete")) {
                    found.put(
                            change[change.length - 2], Integer.valueOf(change[change.length - 1]));
                }
            }
        }
        StringBuilder text = new StringBuilder();
        found.forEach((name, number) -> text.append(line(name, contentsAfter(number, surviving))));
        return text.toString();
    }

    private byte[] contentsAfter(int number, Set<String> surviving) {
        byte[] fresh = at(now, number);
        byte[] old = at(forced, number);
        byte[] landed = new byte[surviving.contains("size " + number) ? fresh.length : old.length];
        boolean lands = false;
        for (int at = 0; at < landed.length; at++) {
            if (at % 512 == 0) {
                lands = surviving.contains("unit " + number + " " + at / 512);
            }
            landed[at] = lands && at < fresh.length ? fresh[at] : at < old.length ? old[at] : 0;
        }
        return landed;
    }

    private static <K, V> V at(Map<K, V> map, K key) {
        return Objects.requireNonNull(map.get(key));
    }

    static String line(String name, byte[] bytes) {
        return name + " " + bytes.length + " " + Arrays.hashCode(bytes) + "\n";
    }
}
