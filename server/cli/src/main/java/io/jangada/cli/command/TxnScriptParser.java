package io.jangada.cli.command;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.CommandParser;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.text.GoStringScanner;
import io.jangada.client.Compare;
import io.jangada.client.Compare.Property;
import io.jangada.client.Compare.Relation;
import io.jangada.client.Operation;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a transaction from standard input in etcdctl's syntax: comparisons, success requests and
 * failure requests, one per line, with an empty line after each list.
 */
public record TxnScriptParser(CommandConsole console, boolean interactive) {

    /**
     * Matches a bare word, a single-quoted string, or a double-quoted string with backslash
     * escapes. The last uses a possessive quantifier, because backtracking would overflow the stack
     * on a long value.
     */
    private static final Pattern WORD =
            Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*'|[^'\"\\s]\\S*[^'\"\\s]?");

    public Operation.Txn read() {
        prompt("compares:");
        List<Compare> compares = readList(TxnScriptParser::parseCompare);
        prompt("success requests (get, put, del):");
        List<Operation> success = readList(this::parseOperation);
        prompt("failure requests (get, put, del):");
        List<Operation> failure = readList(this::parseOperation);
        return new Operation.Txn(compares, success, failure);
    }

    private void prompt(String text) {
        if (interactive) {
            console.out(text + "\n");
        }
    }

    private <T> List<T> readList(Function<String, T> parse) {
        List<T> list = new ArrayList<>();
        for (String line = console.readLine(); !line.isEmpty(); line = console.readLine()) {
            list.add(parse.apply(line));
        }
        return list;
    }

    private Operation parseOperation(String line) {
        List<String> words = splitWords(line);
        if (words.size() < 2) {
            throw new CommandException("invalid txn compare request: " + line);
        }
        String name = words.getFirst();
        if (!List.of("get", "put", "del").contains(name)) {
            throw new CommandException("invalid txn request: " + line);
        }
        CommandFlags flags = parseFlags(name, words.subList(1, words.size()), line);
        return switch (name) {
            case "get" -> KvArgumentParser.parseGet(flags);
            case "put" -> KvArgumentParser.parsePut(flags, withoutInput());
            default -> KvArgumentParser.parseDelete(flags, console);
        };
    }

    private static CommandFlags parseFlags(String name, List<String> arguments, String line) {
        try {
            return CommandParser.parseEmbedded(name, arguments);
        } catch (CommandException syntaxError) {
            throw new CommandException(
                    "invalid txn request: " + line + " (" + syntaxError.getMessage() + ")");
        }
    }

    /**
     * Returns a console without input: inside a transaction, put cannot read its value from there.
     */
    private CommandConsole withoutInput() {
        return new CommandConsole(
                InputStream.nullInputStream(), console.stdout(), console.stderr());
    }

    /** Splits a line into words and removes their quotes. */
    static List<String> splitWords(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            String word = matcher.group();
            words.add(
                    switch (word.charAt(0)) {
                        case '\'' -> word.substring(1, word.length() - 1);
                        case '"' -> new GoStringScanner(word).nextString();
                        default -> word;
                    });
        }
        return words;
    }

    /** Parses a comparison such as {@code mod("key") > "0"}. */
    private static Compare parseCompare(String line) {
        int open = line.indexOf('(');
        if (open < 0) {
            throw new CommandException("malformed comparison: " + line);
        }
        String target = line.substring(0, open);
        GoStringScanner rest = new GoStringScanner(line.substring(open + 1));
        String key = "";
        String relation = "";
        String operand;
        try {
            key = rest.nextString();
            rest.expect(')');
            relation = rest.nextWord();
            operand = rest.nextString();
        } catch (CommandException malformed) {
            throw new CommandException(
                    "malformed comparison: %s; got %s(%s) %s \"\""
                            .formatted(line, target, ByteText.quote(key), relation));
        }
        ByteString bytes = ByteText.toByteString(key);
        if (target.equals("val") || target.equals("value")) {
            return new Compare.Value(
                    bytes, parseRelation(line, relation), ByteText.toByteString(operand));
        }
        Property property = parseProperty(line, target);
        long number =
                CommandFlags.parseLong(
                        operand,
                        property == Property.LEASE ? 16 : 10,
                        error -> "invalid txn compare request: " + line + " (" + error + ")");
        return new Compare.Numeric(bytes, property, parseRelation(line, relation), number);
    }

    private static Property parseProperty(String line, String target) {
        return switch (target) {
            case "ver", "version" -> Property.VERSION;
            case "c", "create" -> Property.CREATE_REVISION;
            case "m", "mod" -> Property.MOD_REVISION;
            case "lease" -> Property.LEASE;
            default ->
                    throw new CommandException(
                            "malformed comparison: " + line + " (unknown target " + target + ")");
        };
    }

    private static Relation parseRelation(String line, String text) {
        return switch (text) {
            case "=" -> Relation.EQUAL;
            case "!=" -> Relation.NOT_EQUAL;
            case ">" -> Relation.GREATER;
            case "<" -> Relation.LESS;
            default ->
                    throw new CommandException(
                            "malformed comparison: " + line + " (unknown relation " + text + ")");
        };
    }
}
