package io.quorate.system.acceptance.resend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.AdminRequest;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClientCa;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Python;
import io.quorate.system.harness.Supervisor;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Loses the response to every command, admin action and library call that changes something.
 * Another client then writes, and that write must survive. {@code calls.txt}, {@link CommandCases}
 * and {@link JavaCalls} have the calls, and {@code rival.txt} the other client's writes.
 */
@SlowTest
@Tag(Suite.CLIENTS)
final class LostResponseIT {
  private static final Map<String, String> PLACEHOLDERS = new ConcurrentHashMap<>();

  @TempDir static Path files;
  private static DevCluster cluster;
  @AutoClose private static LossyRelay relay;
  @AutoClose private static Rival rival;
  private static QuorateClient owner;
  private static QuorateClient staff;
  private static Table calls;

  @BeforeAll
  static void start() throws Exception {
    calls = Table.read("calls.txt");
    var options = new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine();
    cluster = DevCluster.start("lost-responses", options, _ -> {}, List.of("--etcd", "0"));
    cluster.admin().disableAutopilot();
    relay = new LossyRelay(cluster.url());
    owner = signIn("default");
    staff = signIn("system");
    PLACEHOLDERS.putAll(Map.of("$URL", relay.url().toString(), "$DIR", files.toString()));
    PLACEHOLDERS.put("$ISSUER", "https://" + relay.url().getAuthority());
    writeFiles();
    rival = new Rival(cluster, LostResponseIT::filled);
    rival.prepare();
    owner.identities().createUser("pat", List.of("reader"), null);
    run("login $URL --password-file $DIR/password --tenant system --context staff").orFail();
    run("login $URL --password-file $DIR/password").orFail();
    run("login $URL --password-file $DIR/password --context leaving").orFail();
    run("context use default@" + relay.url().getAuthority()).orFail();
    run("backup create --tenant acme").orFail();
    PLACEHOLDERS.put(
        "$BACKUP", Json.parse(run("backup list --json").out()).at("/items/0/backup_id").asText());
    run("backup download $BACKUP $DIR/acme.qbackup").orFail();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.discard();
    cluster.close();
  }

  private static QuorateClient signIn(String tenant) {
    QuorateClient client = QuorateClient.builder(relay.url()).timeout(Await.PATIENCE).build();
    client.auth().login(tenant, "admin", cluster.password());
    return client;
  }

  private static void writeFiles() throws IOException {
    Files.writeString(files.resolve("password"), cluster.password());
    Files.writeString(files.resolve("records.ndjson"), "{\"key\":\"r/k\",\"value\":\"mine\"}\n");
    Files.writeString(
        files.resolve("txn.json"),
        "{\"success\":[{\"put\":{\"key\":\"r/k\",\"value\":\"mine\"}}]}");
    Files.writeString(
        files.resolve("acme.yaml"), "tenants: [{name: acme, shards: 1, quota: {max_keys: 5}}]\n");
    Files.writeString(Files.createDirectory(files.resolve("folder")).resolve("new"), "mine");
    for (int i = 1; i <= 4; i++) {
      run("certs ca --dir $DIR/" + i).orFail();
      PLACEHOLDERS.put(
          "$PEM" + i, Files.readString(files.resolve(i + "/ca.pem")).replace("\n", "\\n"));
    }
    byte[] trusted = Files.readAllBytes(files.resolve("1/ca.pem"));
    PLACEHOLDERS.put("$FINGERPRINT", ClientCa.parse(trusted).getFirst().fingerprint());
  }

  @TestFactory
  Stream<DynamicTest> commands() throws Exception {
    List<String> all = commandsOf(QuorateCli.commandLine(Shell.ofProcess())).toList();
    List<String> covered =
        new ArrayList<>(calls.names("commands that change nothing in a cluster"));
    CommandCases.ALL.forEach(each -> covered.add(each.command()));
    covered.addAll(callsOfCommands().keySet());
    List<DynamicTest> tests = new ArrayList<>();
    for (String line : calls.lines("commands")) {
      String command = callOf(line);
      all.stream().filter(name -> (command + " ").startsWith(name + " ")).forEach(covered::add);
      tests.add(lose(line, routeOf(line), () -> outcomeOf(run(command))));
    }
    return withCoverage(tests.stream(), covered, all);
  }

  @TestFactory
  Stream<DynamicTest> commandsWithTheirOwnTenant() {
    return CommandCases.ALL.stream()
        .map(each ->
            dynamicTest(
                each.command() + ": " + each.name(),
                () -> {
                  String tenant = "case-" + CommandCases.ALL.indexOf(each);
                  try (CommandCases cases = new CommandCases(cluster, relay, files, tenant)) {
                    each.body().accept(cases);
                  }
                }));
  }

  @Test
  void eachCallOfACommandHasACaseOrIsAKnownMachineRequest() {
    List<String> machineRequests = calls.names("machine requests that are resent");
    assertThat(machineRequests)
        .hasSameElementsAs(
            EnumSet.complementOf(EnumSet.of(MachineRequest.Action.UNRECOGNIZED)).stream()
                .map(Enum::name)
                .toList());
    List<String> known = new ArrayList<>(machineRequests);
    changingActions().forEach(action -> known.add(action.name()));
    new JavaCalls(owner, staff, owner, files).all.forEach(call -> known.add(call.method()));
    callsOfCommands()
        .forEach((command, used) -> assertThat(used).as(command).isNotEmpty().isSubsetOf(known));
  }

  private static Map<String, List<String>> callsOfCommands() {
    return calls.lines("calls of commands").stream()
        .map(line -> line.split(": ", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> List.of(parts[1].split(" "))));
  }

  private static Stream<String> commandsOf(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .flatMap(command ->
            command.getCommand() instanceof CommandGroup
                ? commandsOf(command)
                : Stream.concat(
                    Stream.of(
                        command.getCommandSpec().qualifiedName().substring("quorate ".length())),
                    commandsOf(command)));
  }

  private static Command.Ended run(String command) {
    String confirmed =
        command.matches("(kv put|kv append|lock|elect) .*") ? command : command + " --yes";
    return Cli.runInProcess(
        Map.of("HOME", files.toString(), "PATH", System.getenv("PATH")),
        new byte[0],
        List.of(filled(confirmed).split(" ")));
  }

  private static String outcomeOf(Command.Ended ended) {
    return switch (ended.exitCode()) {
      case ExitCode.OK -> "ok";
      case ExitCode.TIMEOUT -> "outcome_unknown";
      default -> ended.err();
    };
  }

  @TestFactory
  Stream<DynamicTest> adminActions() {
    return changingActions()
        .map(action ->
            lose(action.name(), "", () -> outcomeOf(() -> staff.admin().call(requestOf(action)))));
  }

  private static Stream<AdminAction<?>> changingActions() {
    List<String> reads = calls.names("admin actions that change nothing");
    return AdminAction.all().stream()
        .filter(action -> !action.method().equals("GET") && !reads.contains(action.name()));
  }

  private static AdminRequest<?> requestOf(AdminAction<?> action) throws IOException {
    for (String line : calls.lines("admin actions")) {
      if (line.startsWith(action.name() + " ")) {
        return ApiJson.MAPPER.readValue(filled(line.split(" ", 2)[1]), action.request());
      }
    }
    ObjectNode members = ApiJson.MAPPER.createObjectNode();
    action.membersIn(AdminAction.Location.PATH).forEach(member -> members.put(member.name(), "1"));
    return ApiJson.MAPPER.treeToValue(members, action.request());
  }

  @TestFactory
  Stream<DynamicTest> javaMethods() {
    List<JavaCalls.Call> changes = new JavaCalls(owner, staff, signIn("default"), files).all;
    List<String> covered = new ArrayList<>(changes.stream().map(JavaCalls.Call::method).toList());
    for (String line : calls.lines("Java methods that change nothing")) {
      String[] words = line.split(":? ");
      Stream.of(words).skip(1).forEach(method -> covered.add(words[0] + "." + method));
    }
    return withCoverage(
        changes.stream()
            .map(call -> lose(call.method(), call.route(), () -> outcomeOf(call.body()))),
        covered,
        JavaCalls.publicMethods());
  }

  private static String outcomeOf(Executable call) throws Throwable {
    try {
      call.execute();
      return "ok";
    } catch (QuorateException e) {
      return e.code().code();
    }
  }

  @TestFactory
  Stream<DynamicTest> blockingPython() throws Exception {
    return python("blocking");
  }

  @TestFactory
  Stream<DynamicTest> asyncioPython() throws Exception {
    return python("asyncio");
  }

  private static Stream<DynamicTest> python(String kind) throws Exception {
    Path script = cluster.distribution().root().resolve("client/python/tests/expression_driver.py");
    ProcessBuilder builder =
        new ProcessBuilder(Python.interpreter(), script.toString(), kind, relay.url().toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().keySet().removeIf(name -> name.startsWith("QUORATE_"));
    builder.environment().putAll(Supervisor.marks());
    builder.environment().put("QUORATE_TOKEN", owner.auth().accessToken());
    Process driver = builder.start();
    List<String> members = List.of(driver.inputReader(UTF_8).readLine().split(" "));
    List<String> covered = new ArrayList<>(calls.names("Python members that change nothing"));
    List<DynamicTest> tests = new ArrayList<>();
    for (String line : calls.lines("Python")) {
      members.stream().filter(name -> line.contains("." + name + "(")).forEach(covered::add);
      tests.add(
          lose(
              line,
              routeOf(line),
              () -> {
                driver.outputWriter(UTF_8).append(callOf(line)).append('\n').flush();
                return driver.inputReader(UTF_8).readLine();
              }));
    }
    return withCoverage(tests.stream(), covered, members).onClose(driver::destroyForcibly);
  }

  private static DynamicTest lose(String name, String route, ThrowingSupplier<String> call) {
    return dynamicTest(
        name,
        () -> {
          PLACEHOLDERS.put("$EARLIER", Instant.now().toString());
          rival.write(Rival.KEYS);
          Loss loss = new Loss(rival, route);
          relay.follow(loss);
          try {
            loss.verify(call.get());
          } finally {
            relay.follow(LossyRelay.FAITHFUL);
          }
        });
  }

  private static Stream<DynamicTest> withCoverage(
      Stream<DynamicTest> tests, List<String> covered, Iterable<String> all) {
    Executable check = () -> assertThat(covered).hasSameElementsAs(all);
    return Stream.concat(Stream.of(dynamicTest("none is left out", check)), tests);
  }

  private static String routeOf(String line) {
    return line.contains(" => ") ? line.split(" => ", 2)[0] : "";
  }

  private static String callOf(String line) {
    return line.replaceFirst(".* => ", "");
  }

  private static String filled(String text) {
    String filled = text;
    for (var placeholder : PLACEHOLDERS.entrySet()) {
      filled = filled.replace(placeholder.getKey(), placeholder.getValue());
    }
    return filled;
  }
}
