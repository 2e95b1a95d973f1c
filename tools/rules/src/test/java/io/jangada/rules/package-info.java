/**
 * The project's conventions, enforced as tests.
 *
 * <p>{@code ArchitectureTest} checks class files: which module may use what. {@code
 * SourceRulesTest} checks the source tree: tests that sleep, leftover markers, citations and links.
 * {@code LauncherTest} and {@code CheckScriptTest} run the shell scripts in a sandbox. Read a test
 * first, and then the rules that it applies: {@code ArchitectureRules}, {@code JavaSourceRules} and
 * {@code TextRules}. Every rule is also run on a deliberate violation, a class in {@code bad} or a
 * string, and must report it.
 */
@NullMarked
package io.jangada.rules;

import org.jspecify.annotations.NullMarked;
