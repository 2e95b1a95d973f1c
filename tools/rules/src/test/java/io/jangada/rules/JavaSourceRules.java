package io.jangada.rules;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.SynchronizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Source rules that need a syntax tree: no sleeping or disabled tests, no locks in pure modules, no
 * searching of exception messages.
 */
final class JavaSourceRules {
    /**
     * Without this option, javac searches the whole class path for plugins, again for each file.
     */
    private static final List<String> NO_PLUGINS = List.of("-processorpath", "nowhere");

    private static final Set<String> WITHOUT_LOCKS = Set.of("raft", "kv");

    /** An engine may block, so the one in memory may have a lock. */
    private static final String STORAGE_PORT = "server/kv/src/main/java/io/jangada/kv/engine/";

    /** These search texts that are fixed English: etcd's, RocksDB's, and those of another host. */
    private static final Pattern MAY_SEARCH_MESSAGES =
            Pattern.compile(
                    "server/(client|cli)/(?!.*/tool/).*|.*/(RocksDbErrors|HostCalls)\\.java");

    private static final Set<String> STRING_SEARCHES =
            Set.of(
                    "contains",
                    "startsWith",
                    "endsWith",
                    "equals",
                    "equalsIgnoreCase",
                    "matches",
                    "indexOf",
                    "lastIndexOf");

    private JavaSourceRules() {}

    /**
     * Checks source texts, given by their paths. One compiler parses all, since it is slow to
     * start.
     */
    static List<RuleViolation> violations(Map<String, String> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<InMemorySourceFile> units =
                sources.entrySet().stream()
                        .map(source -> new InMemorySourceFile(source.getKey(), source.getValue()))
                        .toList();
        JavacTask task =
                (JavacTask) compiler.getTask(null, null, diagnostics, NO_PLUGINS, null, units);
        List<RuleViolation> found = new ArrayList<>();
        try {
            for (CompilationUnitTree unit : task.parse()) {
                String path = unit.getSourceFile().getName();
                new RuleScanner(path, unit, Trees.instance(task).getSourcePositions(), found)
                        .scan(unit, null);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        for (var error : diagnostics.getDiagnostics()) {
            String path = error.getSource().getName();
            found.add(new RuleViolation(path, (int) error.getLineNumber(), "cannot be parsed"));
        }
        return found;
    }

    private static final class RuleScanner extends TreeScanner<@Nullable Void, @Nullable Void> {
        private final String path;
        private final CompilationUnitTree unit;
        private final SourcePositions positions;
        private final List<RuleViolation> found;
        private final String module;
        private final boolean test;

        /** The variables of the current method that were initialized from a message. */
        private final Set<String> messages = new HashSet<>();

        RuleScanner(
                String path,
                CompilationUnitTree unit,
                SourcePositions positions,
                List<RuleViolation> found) {
            this.path = path;
            this.unit = unit;
            this.positions = positions;
            this.found = found;
            this.module = path.replaceAll("^(library|server|tools)/|/.*", "");
            this.test = path.contains("/src/test/") || path.contains("/src/it/");
        }

        @Override
        public @Nullable Void visitMethodInvocation(
                MethodInvocationTree call, @Nullable Void nothing) {
            // A sample of the manual stands unchanged in its test.
            if (test
                    && name(call.getMethodSelect()).equals("sleep")
                    && !path.endsWith("/ManualSamplesTest.java")) {
                report(call, "tests must not sleep; wait for a condition instead");
            }
            if (!test && searchesMessage(call) && !MAY_SEARCH_MESSAGES.matcher(path).matches()) {
                report(
                        call,
                        "do not search an exception's message; use its type, a sealed cause or"
                                + " OsError");
            }
            return super.visitMethodInvocation(call, null);
        }

        /** Whether the call compares a message with a literal, or matches a pattern against it. */
        private boolean searchesMessage(MethodInvocationTree call) {
            if (!(call.getMethodSelect() instanceof MemberSelectTree method)
                    || call.getArguments().isEmpty()) {
                return false;
            }
            ExpressionTree receiver = method.getExpression();
            ExpressionTree argument = call.getArguments().getFirst();
            if (name(method).equals("matcher")) {
                return isMessage(argument);
            }
            return STRING_SEARCHES.contains(name(method))
                    && ((isMessage(receiver) && argument.getKind() == Tree.Kind.STRING_LITERAL)
                            || (receiver.getKind() == Tree.Kind.STRING_LITERAL
                                    && isMessage(argument)));
        }

        private boolean isMessage(@Nullable ExpressionTree expression) {
            return switch (expression) {
                case IdentifierTree variable -> messages.contains(name(variable));
                case MemberSelectTree select -> isMessage(select.getExpression());
                case MethodInvocationTree call ->
                        name(call.getMethodSelect()).matches("get(Localized)?Message")
                                || isMessage(call.getMethodSelect())
                                || call.getArguments().stream().anyMatch(this::isMessage);
                case null, default -> false;
            };
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable Void nothing) {
            messages.clear();
            return super.visitMethod(method, null);
        }

        @Override
        public @Nullable Void visitVariable(VariableTree variable, @Nullable Void nothing) {
            if (isMessage(variable.getInitializer())) {
                messages.add(variable.getName().toString());
            }
            return super.visitVariable(variable, null);
        }

        @Override
        public @Nullable Void visitMemberReference(
                MemberReferenceTree reference, @Nullable Void nothing) {
            if (test && reference.getName().contentEquals("sleep")) {
                report(reference, "tests must not sleep; wait for a condition instead");
            }
            return super.visitMemberReference(reference, null);
        }

        @Override
        public @Nullable Void visitAnnotation(AnnotationTree annotation, @Nullable Void nothing) {
            if (annotation.getAnnotationType().toString().endsWith("Disabled")) {
                report(annotation, "tests must not be disabled");
            }
            return super.visitAnnotation(annotation, null);
        }

        @Override
        public @Nullable Void visitSynchronized(SynchronizedTree block, @Nullable Void nothing) {
            if (WITHOUT_LOCKS.contains(module) && !test && !path.startsWith(STORAGE_PORT)) {
                report(block, "synchronized is not allowed in this module");
            }
            return super.visitSynchronized(block, null);
        }

        private static String name(ExpressionTree called) {
            return switch (called) {
                case MemberSelectTree select -> select.getIdentifier().toString();
                case IdentifierTree identifier -> identifier.getName().toString();
                default -> "";
            };
        }

        private long start(Tree tree) {
            return positions.getStartPosition(unit, tree);
        }

        private long line(long position) {
            return position < 0 ? 1 : unit.getLineMap().getLineNumber(position);
        }

        private void report(Tree tree, String what) {
            found.add(new RuleViolation(path, (int) line(start(tree)), what));
        }
    }

    private static final class InMemorySourceFile extends SimpleJavaFileObject {
        private final String path;
        private final String text;

        InMemorySourceFile(String path, String text) {
            super(URI.create("string:///Source.java"), Kind.SOURCE);
            this.path = path;
            this.text = text;
        }

        @Override
        public String getName() {
            return path;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
