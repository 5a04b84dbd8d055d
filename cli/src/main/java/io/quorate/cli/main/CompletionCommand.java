package io.quorate.cli.main;

import io.quorate.cli.ShellCommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate completion}: prints a shell completion script. */
@Command(
    name = "completion",
    header = "Print a completion script for bash or zsh.",
    footer = {
      "  eval \"$(quorate completion bash)\"",
      "  quorate completion zsh > ~/.quorate-completion && echo 'source ~/.quorate-completion' >>"
          + " ~/.zshrc"
    })
final class CompletionCommand extends ShellCommand implements Runnable {
  /** Both shells use the same script; zsh runs it with its bash completion emulation. */
  enum Target {
    BASH,
    ZSH
  }

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  Target target;

  @Override
  public void run() {
    CommandLine root = QuorateCli.commandLine(shell);
    String script = AutoComplete.bash("quorate", root);
    shell
        .out()
        .print(target == Target.ZSH ? "autoload -U +X compinit && compinit\n" + script : script);
  }
}
