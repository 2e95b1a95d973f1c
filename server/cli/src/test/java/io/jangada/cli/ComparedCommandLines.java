package io.jangada.cli;

import static io.jangada.cli.RealEtcdctl.Invocation.line;
import static io.jangada.cli.RealEtcdctl.Invocation.withInput;

import io.jangada.cli.RealEtcdctl.Invocation;

import java.util.ArrayList;
import java.util.List;

/**
 * The command lines that are run through both our command line and etcdctl, to compare their
 * output.
 */
final class ComparedCommandLines {

    private static final List<String> FORMATS =
            List.of("simple", "json", "fields", "protobuf", "table");
    private static final String SPECIAL_BYTES =
            "x\u0001\u00ff\"<&>\u00e2\u0080\u00a8\u00c3\u00a9\n\t\\";

    private ComparedCommandLines() {}

    /** Commands that write. Run them in this order on a fresh server. */
    static List<Invocation> writing() {
        List<Invocation> lines = new ArrayList<>();
        lines.addAll(puts());
        lines.addAll(gets());
        for (String format : FORMATS) {
            lines.add(line("-w", format, "get", "a"));
            lines.add(line("-w", format, "get", "nothing"));
            lines.add(line("-w", format, "get", "--prefix", "", "--limit", "2"));
            lines.add(line("-w", format, "get", "odd"));
            lines.add(line("-w", format, "del", "nothing"));
            lines.add(line("-w", format, "member", "list"));
        }
        for (String format : List.of("simple", "json", "fields", "protobuf")) {
            lines.add(line("put", "a", "again", "--prev-kv", "-w", format));
            lines.add(line("put", "new/" + format, "1", "--prev-kv", "-w", format));
            lines.add(line("del", "new/" + format, "--prev-kv", "-w", format));
            lines.addAll(txns(format));
        }
        lines.addAll(invalidTxns());
        lines.addAll(deletions());
        lines.addAll(compactions());
        lines.addAll(invalidKvCommands());
        return lines;
    }

    private static List<Invocation> puts() {
        return List.of(
                line("put", "a", "1"),
                line("put", "a", "2"),
                line("put", "b", ""),
                line("put", "odd", SPECIAL_BYTES),
                line("put", "odd\u00ff\u00fe", "bytes in the key"),
                withInput("from\nstandard input\n", "put", "c"),
                line("put", "--", "d", "--dashes"),
                line("put", "e", "one", "two"),
                line("put", "a", "--ignore-value"),
                line("put", "a", "3", "--ignore-lease"),
                line("put", "a", "4", "--prev-kv", "--hex"),
                line("put", "k1", "v1"),
                line("put", "k2", "v0"),
                line("put", "k3", "v2"),
                line("put", "k1", "v1"));
    }

    private static List<Invocation> gets() {
        return List.of(
                line("get", "a"),
                line("get", "odd"),
                line("get", "odd", "--hex"),
                line("get", "odd", "-w", "fields"),
                line("get", "odd", "-w", "json"),
                line("get", "odd\u00ff\u00fe", "-w", "fields"),
                line("get", "--prefix", "odd", "--keys-only"),
                line("get", "a", "c"),
                line("get", "c", "a"),
                line("get", "a", "b", "c"),
                line("get", "--from-key", "k2"),
                line("get", "--from-key", "", "--limit", "3", "-w", "json"),
                line("get", "--prefix", "k", "--order", "descend"),
                line("get", "--prefix", "k", "--sort-by", "value"),
                line("get", "--prefix", "k", "--sort-by=VERSION", "--order=DESCEND"),
                line("get", "--prefix", "k", "--sort-by", "MODIFY", "--keys-only"),
                line("get", "--prefix", "k", "--sort-by", "CREATE", "--print-value-only"),
                line("get", "a", "--rev", "2"),
                line("get", "a", "--rev=3", "-wjson"),
                line("get", "a", "--rev", "-3"),
                line("get", "a", "--consistency", "s", "-w=json"),
                line("get", "a", "--prefix=false"),
                line("get", "a", "--prefix=true", "--prefix=false"),
                line("get", "k", "--prefix", "--limit", "0x2"),
                line("--hex", "get", "a", "--print-value-only"),
                line("get", "a", "--hex", "-w", "json"),
                line("get", "--command-timeout", "1m30.5s", "--dial-timeout=100ms", "a"));
    }

    private static List<Invocation> txns(String format) {
        return List.of(
                withInput(
                        """
                        mod("q") = "0"
                        version("a") > "1"
                        value("a") != 'x"
                        """
                                .replace('\'', '"'),
                        "txn",
                        "-w",
                        format),
                withInput(
                        """
                        mod("q") = "0"
                        ver("a")  >  "1"
                        val("k1") = "v1"
                        c("k1") < "1000"

                        put q "x y"
                        get q
                        get k --prefix --order DESCEND --limit 2
                        del k1 --prev-kv
                        put p '1'
                        put "r\\x41\\n" "\\u00e9\\101"
                        del zz
                        put q2 z --prev-kv

                        get q

                        """,
                        "txn",
                        "-w",
                        format),
                withInput(
                        "create(`q`) = \"0\"\n\nput q 1\n\nget q\ndel q\nput k1 v1\n\n",
                        "txn",
                        "-w",
                        format),
                withInput("\n\n\n", "txn", "-w", format),
                withInput("value(\"none\") != \"x\"\n\n\n\n", "txn", "-i", "-w", format));
    }

    private static List<Invocation> invalidTxns() {
        return List.of(
                withInput("", "txn"),
                withInput("mod(\"q\") = \"0\"\n\nput q x\n", "txn"),
                withInput("mod(q) = \"0\"\n\n\n\n", "txn"),
                withInput("mod(\"q\" = \"0\"\n\n\n\n", "txn"),
                withInput("mod(\"q\") = 0\n\n\n\n", "txn"),
                withInput("mod(\"q\")\n\n\n\n", "txn"),
                withInput("mod(\"q\") > \"abc\"\n\n\n\n", "txn"),
                withInput("mod(\"q\") > \"9223372036854775808\"\n\n\n\n", "txn"),
                withInput("foo(\"q\") > \"0\"\n\n\n\n", "txn"),
                withInput("garbage\n\n\n\n", "txn"),
                withInput("\nfly q\n\n\n", "txn"),
                withInput("\nput\n\n\n", "txn"),
                withInput("\nput q\n\n\n", "txn"),
                withInput("\nget q --prefix --from-key\n\n\n", "txn"),
                withInput("\nget q --bogus\n\n\n", "txn"),
                withInput("\nput a 1\nput a 2\n\n\n", "txn"),
                withInput("\nput \"\" 1\n\n\n", "txn"),
                withInput("\nget a --rev 1000\n\n\n", "txn"),
                line("txn", "argument"));
    }

    private static List<Invocation> deletions() {
        return List.of(
                line("del", "a", "--prev-kv"),
                line("del", "a"),
                line("del", "--prefix", "k", "--prev-kv"),
                line("put", "x1", "1"),
                line("put", "x2", "2"),
                line("put", "x3", "3"),
                line("del", "x1", "x3"),
                line("del", "--from-key", "x", "--prev-kv", "--hex"),
                line("get", "--from-key", ""),
                line("del", "--prefix", "", "-w", "json"),
                line("get", "--prefix", "", "-w", "json"));
    }

    private static List<Invocation> compactions() {
        return List.of(
                line("compaction", "5"),
                line("compaction", "5"),
                line("compact", "6"),
                line("compaction", "7", "--physical"),
                line("compaction", "8", "-w", "json"),
                line("compaction", "9", "-w", "table"),
                line("compaction", "100000"),
                line("compaction", "0"),
                line("compaction", "--", "-1"),
                line("compaction"),
                line("compaction", "1", "2"),
                line("compaction", "x"),
                line("compaction", "99999999999999999999"),
                line("get", "a", "--rev", "2"),
                line("get", "a", "--rev", "100000"));
    }

    private static List<Invocation> invalidKvCommands() {
        return List.of(
                line("put"),
                line("put", "a"),
                line("put", "", "x"),
                line("put", "none", "--ignore-value"),
                line("put", "none", "x", "--ignore-lease"),
                line("put", "a", "b", "--ignore-value"),
                line("put", "a", "b", "--lease", "xyz"),
                line("put", "a", "b", "--lease", "fffffffffffffffff"),
                line("put", "a", "b", "--lease", "7f"),
                line("get"),
                line("get", ""),
                line("get", "--prefix", "--from-key", "a"),
                line("get", "a", "b", "--prefix"),
                line("get", "a", "--consistency", "x"),
                line("get", "a", "--order", "up"),
                line("get", "a", "--sort-by", "foo"),
                line("get", "a", "--limit", "x"),
                line("get", "a", "--limit", "99999999999999999999"),
                line("get", "a", "--limit"),
                line("get", "a", "--prefix=maybe"),
                line("get", "a", "--bogus"),
                line("get", "a", "--bogus=1"),
                line("get", "a", "-z"),
                line("get", "a", "-w", "xml"),
                line("get", "a", "-w", "json", "--print-value-only"),
                line("get", "a", "--command-timeout", "5"),
                line("get", "a", "--command-timeout", "x"),
                line("get", "a", "--command-timeout", "5x"),
                line("del"),
                line("del", ""),
                line("del", "a", "b", "--prefix"),
                line("del", "a", "b", "c"),
                line("del", "--prefix", "--from-key", "a"),
                line("bogus"));
    }

    /** Invalid member commands; none of them changes the membership. */
    private static List<Invocation> invalidMemberCommands() {
        return List.of(
                line("member", "add"),
                line("member", "add", "a"),
                line("member", "add", "a", "http://127.0.0.1:1", "b", "HTTPS://h:1"),
                line("member", "add", "a", "--peer-urls="),
                line("member", "add", "a", "--peer-urls=here"),
                line("member", "add", "a", "--peer-urls=http://127.0.0.1:1/path"),
                line("member", "remove"),
                line("member", "remove", "xyz"),
                line("member", "remove", "123"),
                line("member", "remove", "1", "2"),
                line("member", "update"),
                line("member", "update", "123"),
                line("member", "update", "123", "--peer-urls=http://127.0.0.1:1"),
                line("member", "promote"),
                line("member", "promote", "123"),
                line("move-leader"),
                line("move-leader", "1", "2"),
                line("move-leader", "xyz"),
                line("move-leader", ""),
                line("move-leader", "+1"),
                line("move-leader", "11112222333344445"),
                line("move-leader", "123"),
                line("move-leader", "123", "-w", "json"));
    }

    /** Commands on a long-lived lease with one key. Both programs run them on the same server. */
    static List<Invocation> leases(String id) {
        List<Invocation> lines = new ArrayList<>();
        for (String format : List.of("simple", "json", "fields", "table")) {
            lines.add(line("lease", "timetolive", id, "-w", format));
            lines.add(line("lease", "timetolive", id, "--keys", "-w", format));
            lines.add(line("lease", "timetolive", "1234", "-w", format));
            lines.add(line("lease", "list", "-w", format));
            lines.add(line("lease", "keep-alive", "--once", id, "-w", format));
        }
        for (String format : List.of("simple", "json", "fields")) {
            lines.add(line("lease", "grant", "50", "-w", format));
        }
        lines.addAll(
                List.of(
                        line("lease", "keep-alive", "--once", "1234"),
                        line("lease", "keep-alive", "1234"),
                        line("lease", "keep-alive", "1234", "-w", "json"),
                        line("lease", "keep-alive"),
                        line("lease", "keep-alive", "xyz"),
                        line("lease", "timetolive"),
                        line("lease", "timetolive", "xyz"),
                        line("lease", "revoke"),
                        line("lease", "revoke", "1234"),
                        line("lease", "revoke", "xyz"),
                        line("lease", "grant"),
                        line("lease", "grant", "x"),
                        line("lease", "grant", "1", "2"),
                        line("lease", "grant", "99999999999")));
        return lines;
    }

    /**
     * Commands that create users and roles, enable authentication and use it. Run them in order on
     * a fresh server.
     */
    static List<Invocation> users() {
        List<Invocation> lines = new ArrayList<>();
        for (String format : FORMATS) {
            String name = "a" + format;
            lines.add(line("user", "add", name + ":pw", "-w", format));
            lines.add(line("role", "add", "r" + format, "-w", format));
            lines.add(line("user", "grant-role", name, "r" + format, "-w", format));
            lines.add(line("user", "list", "-w", format));
            lines.add(line("role", "list", "-w", format));
            lines.add(line("user", "get", name, "-w", format));
        }
        lines.addAll(
                List.of(
                        line("user", "add", "root:pw"),
                        line("user", "add", "ana:pw"),
                        line("user", "add", "ana:other"),
                        line("user", "add"),
                        line("user", "add", "a", "b"),
                        line("user", "add", ":pw"),
                        withInput("pw", "user", "add", "rui", "--interactive=false"),
                        line("user", "add", "key", "--no-password"),
                        line("role", "add", "r"),
                        line("role", "add", "r"),
                        line("role", "add"),
                        line("role", "grant-permission", "r", "read", "a", "c"),
                        line("role", "grant-permission", "r", "ReadWrite", "x"),
                        line("role", "grant-permission", "r", "write", "p", "--prefix"),
                        line("role", "grant-permission", "r", "read", "m", "--from-key"),
                        line("role", "grant-permission", "r", "read", "", "--prefix"),
                        line("role", "grant-permission", "r", "read", "q", "-w", "json"),
                        line("role", "grant-permission", "r", "all", "a"),
                        line("role", "grant-permission", "r", "read"),
                        line("role", "grant-permission", "none", "read", "a"),
                        line("role", "grant-permission", "r", "read", "a", "b", "--prefix"),
                        line("role", "get", "r"),
                        line("role", "get", "r", "-w", "json"),
                        line("role", "get", "r", "-w", "fields"),
                        line("role", "get", "none"),
                        line("role", "get")));
        lines.addAll(usersWithRoles());
        return lines;
    }

    private static List<Invocation> usersWithRoles() {
        return List.of(
                line("user", "grant-role", "ana", "r"),
                line("user", "grant-role", "ana", "none"),
                line("user", "grant-role", "ana"),
                line("user", "get", "ana"),
                line("user", "get", "ana", "--detail"),
                line("user", "get", "ana", "--detail", "-w", "json"),
                line("user", "get", "none"),
                line("user", "get"),
                line("role", "revoke-permission", "r", "x"),
                line("role", "revoke-permission", "r", "p", "--prefix"),
                line("role", "revoke-permission", "r", "m", "--from-key"),
                line("role", "revoke-permission", "r", "zz"),
                line("role", "revoke-permission", "r"),
                withInput("new\n", "user", "passwd", "ana", "--interactive=false"),
                line("user", "passwd"),
                line("user", "revoke-role", "rui", "r"),
                line("user", "revoke-role", "rui"),
                line("user", "delete", "rui"),
                line("user", "delete", "none"),
                line("user", "delete"),
                line("user", "list", "extra"),
                line("role", "delete", "none"),
                line("role", "list", "extra"),
                line("auth", "enable", "extra"),
                line("auth", "enable"),
                line("auth", "enable"),
                line("get", "a"),
                line("--user", "ana:pw", "get", "a"),
                line("--user", "ana:new", "get", "a", "c"),
                line("--user", "ana", "--password", "new", "get", "z"),
                withInput("new", "--user", "ana", "get", "b"),
                line("--user", "ana:new", "put", "a", "1"),
                line("--user", "ana:new", "user", "list"),
                line("--user", "ana:new", "user", "get", "ana"),
                line("--user", "root:pw", "put", "a", "1"),
                line("--user", "root:pw", "user", "delete", "root"),
                line("--user", "root:pw", "role", "delete", "r"),
                line("--user", "ana:new", "get", "a"),
                line("--user", "root:pw", "auth", "disable"),
                line("get", "a"));
    }

    /** Commands that change no keys, so both programs can run them on the same server. */
    static List<Invocation> readOnly() {
        List<Invocation> lines = new ArrayList<>();
        lines.add(line("endpoint", "status"));
        lines.add(line("endpoint", "health"));
        lines.add(line("member", "list", "--hex"));
        lines.addAll(invalidMemberCommands());
        for (String format : FORMATS) {
            lines.add(line("endpoint", "hashkv", "-w", format));
        }
        lines.addAll(
                List.of(
                        line("endpoint", "hashkv", "--rev", "1"),
                        line("endpoint", "hashkv", "--rev", "99"),
                        line("alarm", "list"),
                        line("alarm", "list", "-w", "json"),
                        line("alarm", "list", "-w", "protobuf"),
                        line("alarm", "list", "-w", "table"),
                        line("alarm", "list", "extra"),
                        line("alarm", "disarm"),
                        line("alarm", "disarm", "extra"),
                        line("defrag"),
                        line("defrag", "--cluster"),
                        line("lock"),
                        line("lock", "a", "true"),
                        line("lock", "a", "--ttl", "5", "true"),
                        line("elect"),
                        line("elect", "a"),
                        line("elect", "a", "b", "c"),
                        line("check", "perf", "--load", "q"),
                        line("check", "datascale", "--load", "XL"),
                        line("check", "perf", "--prefix", ""),
                        line("check", "datascale", "--prefix", "k"),
                        line("make-mirror"),
                        line("make-mirror", "a", "b"),
                        line("make-mirror", "--dest-prefix=a", "--no-dest-prefix", "here")));
        lines.add(line("snapshot", "save"));
        lines.add(line("snapshot", "save", "a", "b"));
        lines.add(line("--endpoints=127.0.0.1:1", "snapshot", "save", "a"));
        for (String format : FORMATS) {
            lines.add(line("endpoint", "status", "-w", format));
            lines.add(line("endpoint", "status", "--cluster", "-w", format));
            lines.add(line("member", "list", "-w", format));
        }
        for (String format : List.of("json", "fields", "protobuf", "table")) {
            lines.add(line("endpoint", "health", "-w", format));
            lines.add(line("endpoint", "--cluster", "health", "-w", format));
        }
        return lines;
    }
}
