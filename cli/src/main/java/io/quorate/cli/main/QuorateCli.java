package io.quorate.cli.main;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER_HEADING;

import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.TimeArgument;
import io.quorate.cli.apply.ApplyCommand;
import io.quorate.cli.apply.ExportDefinitionsCommand;
import io.quorate.cli.audit.AuditCommand;
import io.quorate.cli.backup.BackupCommand;
import io.quorate.cli.bench.BenchCommand;
import io.quorate.cli.certs.CertsCommand;
import io.quorate.cli.cluster.ClusterCommand;
import io.quorate.cli.context.ContextCommand;
import io.quorate.cli.context.LoginCommand;
import io.quorate.cli.context.LogoutCommand;
import io.quorate.cli.context.WhoamiCommand;
import io.quorate.cli.dev.DevCommand;
import io.quorate.cli.dev.HashPasswordCommand;
import io.quorate.cli.dev.TestServerCommand;
import io.quorate.cli.etcd.EtcdCommand;
import io.quorate.cli.follow.RunCommand;
import io.quorate.cli.identity.ApiKeyCommand;
import io.quorate.cli.identity.RoleCommand;
import io.quorate.cli.identity.SessionCommand;
import io.quorate.cli.identity.UserCommand;
import io.quorate.cli.issuer.IssuerCommand;
import io.quorate.cli.issuer.SigningKeyCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.kubernetes.RolloutCommand;
import io.quorate.cli.kv.KvCommand;
import io.quorate.cli.lease.LeaseCommand;
import io.quorate.cli.lock.ElectCommand;
import io.quorate.cli.lock.LockCommand;
import io.quorate.cli.machine.InitCommand;
import io.quorate.cli.machine.JoinCommand;
import io.quorate.cli.machine.MachineCommand;
import io.quorate.cli.machine.RotationCommand;
import io.quorate.cli.process.OwnProcess;
import io.quorate.cli.restore.RestoreCommand;
import io.quorate.cli.snapshot.CompactCommand;
import io.quorate.cli.snapshot.SnapshotCommand;
import io.quorate.cli.status.StatusCommand;
import io.quorate.cli.tenant.QuotaCommand;
import io.quorate.cli.tenant.TenantCommand;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root of all commands, and the process's main class. */
@Command(
    name = "quorate",
    header = "A multi-tenant, strongly consistent key-value store.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "  quorate dev",
      "  quorate login http://127.0.0.1:8080 --user admin --password-file data/admin.password",
      "  quorate kv put greeting hello",
      "  quorate kv get greeting",
      "  quorate lock deploy -- ./deploy.sh",
      "  quorate status",
      "",
      "The cluster's operators are the users of the tenant \"system\".",
      "With --json, a command prints only JSON on standard output, or nothing if it has no result.",
      "Control characters are escaped, except in values and exports that go to a pipe or a file.",
      "",
      "Exit codes: 0 ok, 1 error, 2 usage, 3 not found, 4 not allowed, 5 unavailable, 6 conflict,",
      "7 confirmation needed, 8 degraded, 9 differences, 124 timeout, 130 interrupted."
    })
public final class QuorateCli {
  /** The file type mask of a mode: S_IFMT in stat(2). */
  private static final int FILE_TYPE = 0170000;

  private static final int PIPE = 0010000;

  private static final List<Class<?>> COMMANDS =
      List.of(
          DevCommand.class,
          TestServerCommand.class,
          LoginCommand.class,
          LogoutCommand.class,
          StatusCommand.class,
          WhoamiCommand.class,
          ContextCommand.class,
          KvCommand.class,
          RunCommand.class,
          LeaseCommand.class,
          LockCommand.class,
          ElectCommand.class,
          ClusterCommand.class,
          JobCommand.class,
          SnapshotCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          CompactCommand.class,
          TenantCommand.class,
          ApplyCommand.class,
          ExportDefinitionsCommand.class,
          AuditCommand.class,
          IssuerCommand.class,
          SigningKeyCommand.class,
          QuotaCommand.class,
          RoleCommand.class,
          UserCommand.class,
          ApiKeyCommand.class,
          SessionCommand.class,
          EtcdCommand.class,
          InitCommand.class,
          JoinCommand.class,
          MachineCommand.class,
          CertsCommand.class,
          HashPasswordCommand.class,
          BenchCommand.class,
          RolloutCommand.class,
          ServerCommand.Node.class,
          ServerCommand.Gateway.class,
          CompletionCommand.class,
          VersionCommand.class);

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  private QuorateCli() {}

  public static void main(String[] args) {
    OwnProcess.prepare(List.of(args));
    // Libraries also use the default locale for machine-readable names, numbers and dates.
    Locale.setDefault(Locale.ROOT);
    TimeArgument.countFromProcessStart();
    Shell shell = Shell.ofProcess();
    for (String argument : args) {
      if (!isWhatWasTyped(argument)) {
        shell.say(
            "error: invalid argument "
                + argument
                + ": it is not UTF-8; set the terminal to UTF-8, or give a value as @FILE");
        System.exit(ExitCode.USAGE);
      }
    }
    int code = run(shell, args);
    OwnProcess.beforeExit(code);
    System.exit(code);
  }

  /**
   * Whether an argument was decoded without loss. Undecodable bytes become U+FFFD, which is also a
   * valid character, so the raw command line is checked.
   */
  private static boolean isWhatWasTyped(String argument) {
    if (argument.indexOf('\ufffd') < 0) {
      return true;
    }
    try {
      byte[] typed = Files.readAllBytes(Path.of("/proc/self/cmdline"));
      return "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
          && TextFile.isUtf8(typed, 0, typed.length);
    } catch (IOException e) {
      return false; // the raw command line is not available
    }
  }

  /** Runs one command and returns its exit code; nothing is thrown. */
  public static int run(Shell shell, String... args) {
    String[] command = args.length > 0 && args[0].equals("help") ? optionForHelp(args) : args;
    int code = commandLine(shell, command).execute(command);
    if (shell.out().checkError() && code == ExitCode.OK && !isPipe()) {
      shell.say("error: can't write all of the output; is the disk full?");
      return ExitCode.ERROR;
    }
    return code;
  }

  /** {@code quorate help kv get} is {@code quorate kv get --help}. */
  private static String[] optionForHelp(String... args) {
    String[] command = Arrays.copyOfRange(args, 1, args.length + 1);
    command[args.length - 1] = "--help";
    return command;
  }

  /** Whether stdout is a pipe, whose reader may close it early, as {@code head} does. */
  private static boolean isPipe() {
    try {
      Object mode = Files.getAttribute(Path.of("/dev/stdout"), "unix:mode");
      return ((int) mode & FILE_TYPE) == PIPE;
    } catch (IOException | UnsupportedOperationException e) {
      // Stdout is closed, or this platform does not support the check.
      return true;
    }
  }

  /**
   * Builds the parser with only the command that the arguments name, or otherwise with all
   * commands. Reading the annotations of all commands takes longer than most commands run.
   */
  public static CommandLine commandLine(Shell shell, String... args) {
    CommandLine commands = new CommandLine(new QuorateCli(), factory(shell));
    if (args.length == 1 && List.of("-h", "--help").contains(args[0])) {
      COMMANDS.forEach(type -> commands.addSubcommand(summary(type)));
    } else {
      named(COMMANDS, args, 0).forEach(commands::addSubcommand);
      CommandLine cluster = commands.getSubcommands().get("cluster");
      if (cluster != null) {
        // Its package depends on that of the other commands of the cluster.
        cluster.addSubcommand(RotationCommand.Rotate.class);
      }
      CommandLine kv = commands.getSubcommands().get("kv");
      if (kv != null) {
        named(KvCommand.SUBCOMMANDS, args, commands.getSubcommands().size() == 1 ? 1 : args.length)
            .forEach(kv::addSubcommand);
      }
    }
    CommonOptions.addTo(commands, args);
    Errors errors = new Errors(shell);
    return commands
        .setParameterExceptionHandler(errors::usage)
        .setExecutionExceptionHandler(errors::failed)
        .setOut(new PrintWriter(shell.stdout(), true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(shell.stderr(), true, StandardCharsets.UTF_8))
        .setColorScheme(
            CommandLine.Help.defaultColorScheme(
                shell.colour() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF))
        .setUsageHelpWidth(100)
        .setHelpSectionMap(helpSections(commands))
        // @FILE is the content of a value, not a picocli argument file.
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  /** The command that an argument names; all commands if it names none or is missing. */
  private static List<Class<?>> named(List<Class<?>> all, String[] args, int index) {
    for (Class<?> type : all) {
      if (index < args.length && type.getAnnotation(Command.class).name().equals(args[index])) {
        return List.of(type);
      }
    }
    return all;
  }

  /** As much of a command as the list of all commands shows. */
  private static CommandSpec summary(Class<?> type) {
    Command command = type.getAnnotation(Command.class);
    CommandSpec spec = CommandSpec.create().name(command.name()).aliases(command.aliases());
    spec.usageMessage().header(command.header()).hidden(command.hidden());
    return spec;
  }

  /** Returns a factory that injects the shell into commands. */
  private static IFactory factory(Shell shell) {
    return new IFactory() {
      @Override
      public <K> K create(Class<K> type) throws Exception {
        K made = CommandLine.defaultFactory().create(type);
        if (made instanceof ShellCommand command) {
          command.runIn(shell);
        }
        return made;
      }
    };
  }

  /** Adds blank lines around the description, and a heading above the examples. */
  private static Map<String, IHelpSectionRenderer> helpSections(CommandLine commands) {
    Map<String, IHelpSectionRenderer> sections = new HashMap<>(commands.getHelpSectionMap());
    sections.put(
        SECTION_KEY_DESCRIPTION,
        help -> help.description().isEmpty() ? "" : "\n" + help.description() + "\n");
    sections.put(SECTION_KEY_FOOTER_HEADING, help -> "\nExamples:\n");
    sections.put(SECTION_KEY_COMMAND_LIST_HEADING, CommandHeadings::heading);
    sections.put(SECTION_KEY_COMMAND_LIST, CommandHeadings::list);
    return sections;
  }
}
