package io.jangada.cli.args;

import io.jangada.cli.args.CommandDefinition.Trait;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Generates the script that completes commands and flags, in both bash and zsh. */
public final class CompletionScript {
    private final StringJoiner paths = new StringJoiner(" | ");
    private final StringBuilder cases = new StringBuilder();

    private CompletionScript() {}

    public static String generate() {
        CommandDefinition root = CommandSpecs.root();
        CompletionScript script = new CompletionScript();
        script.add(root, List.of());
        return """
        # Completion for jangada, in bash and zsh.
        if [ -n "${ZSH_VERSION-}" ]; then
          type compdef >/dev/null || { autoload -U +X compinit && compinit; }
          autoload -U +X bashcompinit && bashcompinit
        fi

        _complete_jangada() {
          local found=jangada current=${COMP_WORDS[COMP_CWORD]} names='' flags='' global='%s' i
          for ((i = 1; i < COMP_CWORD; i++)); do
            case "$found ${COMP_WORDS[i]}" in
              %s) found="$found ${COMP_WORDS[i]}" ;;
            esac
          done
          case $found in
        %s  esac
          case $current in -*) names=$flags ;; esac
          COMPREPLY=($(compgen -W "$names" -- "$current"))
        }

        complete -o default -F _complete_jangada jangada
        """
                .formatted(String.join(" ", flagNames(root)), script.paths, script.cases);
    }

    private void add(CommandDefinition command, List<String> flags) {
        List<String> names = command.subcommands().stream().map(CommandDefinition::name).toList();
        paths.add("'" + command.path() + "'");
        cases.append(
                "    '%s') names='%s' flags=\"%s %s\" ;;\n"
                        .formatted(
                                command.path(),
                                String.join(" ", names),
                                command.is(Trait.STRICT) ? CommandSpecs.HELP_FLAG : "$global",
                                String.join(" ", flags)));
        for (CommandDefinition subcommand : command.subcommands()) {
            List<String> inherited = new ArrayList<>(flags);
            inherited.addAll(flagNames(subcommand));
            add(subcommand, inherited);
        }
    }

    private static List<String> flagNames(CommandDefinition command) {
        return command.flags().stream()
                .filter(flag -> !flag.description().isEmpty())
                .map(FlagDefinition::longName)
                .toList();
    }
}
