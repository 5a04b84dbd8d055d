package io.quorate.cli.bench;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.bench.BenchCommand.ProtocolName;
import io.quorate.cli.bench.direct.DirectProtocol;
import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.http1.Http1Protocol;
import io.quorate.cli.bench.load.LoadGenerator;
import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.report.BenchReport;
import io.quorate.cli.bench.report.ReportText;
import io.quorate.cli.bench.target.QuorateGrpc;
import io.quorate.cli.bench.target.QuorateHttp;
import io.quorate.cli.bench.target.RenewedToken;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ConnectionOptions.Connection;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.StatusLine;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.NodeInfo;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate bench}: signs in, stores the keys, generates load and reports. */
@Command(
    name = "bench",
    header = "Run a load test and report throughput and latency.",
    description = {
      "WORKLOAD is put, get, mixed (half gets, half puts), scan, or one of YCSB's: a (50 %% reads),"
          + " b",
      "(95 %% reads), c (reads only), e (95 %% scans, 5 %% inserts). The keys are written",
      "before the test, unless --no-load is given, and are not deleted after it.",
      "",
      "A scan reads --rows keys that share a tag, {N}/, and so are in one shard.",
      "",
      "Without --rate, each connection sends its next operation after the last response. With",
      "--rate, operations start at fixed times, and latency is measured from the scheduled start.",
      "",
      "-o json and -o yaml: load (the options), duration_seconds, operations,",
      "operations_per_second, failed, not_started, latency_ms (mean, p50, p90, p99, p999, max),",
      "by_operation (operation, operations, operations_per_second, latency_ms), errors (code:"
          + " count),",
      "generator_cpu_us (of one operation), generator_busy (0 to 1), stored (keys, seconds).",
      "",
      "The exit code is 1 when no operation succeeded."
    },
    footer = {
      "  quorate bench put",
      "  quorate bench mixed --reads 95 --distribution zipfian --duration 1m",
      "  quorate bench get --no-load --protocol grpc --connections 8 --streams 32",
      "  quorate bench put --rate 4000 --value-size 1KiB -o json",
      "  quorate bench put --direct --node 127.0.0.1:7101"
    })
public final class BenchCommand extends ResultCommand {
  /** The wire protocol of the requests. */
  enum ProtocolName {
    HTTP,
    GRPC
  }

  @Mixin WorkloadOptions workload = new WorkloadOptions();
  @Mixin LoadOptions load = new LoadOptions();

  @Parameters(paramLabel = "WORKLOAD", description = "put, get, mixed, scan, a, b, c or e.")
  WorkloadName name;

  @Option(
      names = "--protocol",
      paramLabel = "NAME",
      defaultValue = "http",
      description = "http or grpc (default: ${DEFAULT-VALUE}).")
  ProtocolName protocol;

  @Option(
      names = "--direct",
      description = "Send requests by gRPC, without TLS, to each key's leader, not to the gateway.")
  boolean direct;

  @Option(
      names = "--node",
      paramLabel = "HOST:PORT",
      description =
          "With --direct: a storage node to start from (default: all nodes; listing them needs an"
              + " operator's login).")
  List<String> nodes = List.of();

  @Option(names = "--no-load", description = "Use existing keys instead of writing them first.")
  boolean noLoad;

  @SuppressWarnings("NullAway.Init") // set when it runs
  private StatusLine status;

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(
        load.streams == 1 || direct || protocol == ProtocolName.GRPC,
        "--streams is for --protocol grpc: HTTP/1.1 has one request at a time on a connection");
    UsageChecks.check("--streams", load.streams, 1, 1_000);
    UsageChecks.check(direct || nodes.isEmpty(), "--node requires --direct");
    UsageChecks.check(
        !direct || !name.scans(),
        "--direct can't scan: a storage node rejects a scan unless it leads all groups");
    try {
      return run();
    } catch (IOException e) {
      String hint =
          direct ? "; the node must be up and have TLS off: --direct does not support TLS" : "";
      throw new CliException(ExitCode.UNAVAILABLE, e.getMessage() + hint, e);
    }
  }

  private int run() throws IOException, InterruptedException {
    status = new StatusLine(shell);
    Workload work = workload.workload(name);
    LoadPlan plan = load.plan(work, connection.timeout());
    Connection gateway = connection.open(shell, Audience.DATA);
    QuorateClient client = gateway.client();
    // Reports a wrong address or login before anything is written.
    var _ = client.auth().whoami();
    List<String> targets = direct ? storageNodes() : List.of();
    BenchReport.@Nullable Stored stored = noLoad ? null : store(work, client);
    LoadResult result;
    try (RenewedToken credentials = new RenewedToken(client.auth()::accessToken, this::complain)) {
      Protocol opened = open(work, gateway, targets, credentials);
      result = new LoadGenerator(plan, opened, this::second).run();
    } finally {
      status.clear();
    }
    String target = direct ? String.join(", ", targets) : client.server().toString();
    BenchReport report = BenchReport.of(asked(plan, target), result, stored);
    output.print(shell, report, ReportText::of);
    return result.operations() > 0 ? ExitCode.OK : failed(result);
  }

  private int failed(LoadResult result) {
    boolean isMissing = result.errors().containsKey("not_found");
    shell.say(
        isMissing && noLoad
            ? "No key was found; without --no-load they are stored first."
            : "No operation succeeded.");
    return ExitCode.ERROR;
  }

  private void complain(String message) {
    status.clear();
    shell.say(message);
  }

  private List<String> storageNodes() {
    if (!nodes.isEmpty()) {
      return nodes;
    }
    try {
      return admin().nodes().stream()
          .filter(node -> node.state().equals("up"))
          .map(NodeInfo::address)
          .toList();
    } catch (QuorateException e) {
      throw new CliException(
          ExitCode.of(e.code()),
          "listing storage nodes needs an operator's sign-in (%s); name one with --node HOST:PORT"
              .formatted(e.code().code()),
          e);
    }
  }

  private BenchReport.Stored store(Workload work, QuorateClient client)
      throws InterruptedException {
    long begun = System.nanoTime();
    long keys = work.keys();
    try {
      LongConsumer progress =
          stored ->
              status.show(String.format(Locale.ROOT, "storing: %,d of %,d keys", stored, keys));
      new Preload(work, client.kv(), progress).run();
    } finally {
      status.clear();
    }
    return new BenchReport.Stored(keys, Math.round((System.nanoTime() - begun) / 1e6) / 1e3);
  }

  private Protocol open(
      Workload work, Connection gateway, List<String> targets, Supplier<String> authorization) {
    URI url = gateway.client().server();
    ValuePool values = work.values();
    Supplier<GrpcTarget> grpc = () -> new QuorateGrpc(work, values, authorization);
    if (direct) {
      return new DirectProtocol(targets, load.streams, work.keySpace(), grpc);
    }
    if (protocol == ProtocolName.GRPC) {
      return new GrpcProtocol(Server.http2(url).trusting(gateway.ca()), load.streams, grpc);
    }
    return new Http1Protocol(
        Server.http1(url).trusting(gateway.ca()),
        () -> new QuorateHttp(work, values, url.getAuthority(), authorization));
  }

  private void second(LoadResult second, boolean isWarmUp, long elapsedNanos) {
    if (status.isSeen()) {
      status.show(
          String.format(
              Locale.ROOT,
              "%s %3d s: %,.0f/s, p50 %.2f ms, p99 %.2f ms%s",
              isWarmUp ? "warming up" : "measuring",
              Duration.ofNanos(elapsedNanos).toSeconds(),
              second.perSecond(),
              second.percentileMs(50),
              second.percentileMs(99),
              second.failed() == 0
                  ? ""
                  : String.format(
                      Locale.ROOT, ", %,d failed %s", second.failed(), second.errors().keySet())));
    }
  }

  private BenchReport.Asked asked(LoadPlan plan, String target) {
    Workload work = plan.workload();
    return new BenchReport.Asked(
        name.label(),
        direct ? "grpc direct" : protocol.name().toLowerCase(Locale.ROOT),
        target,
        plan.links(),
        load.streams,
        plan.threads(),
        plan.perSecond() == 0 ? null : plan.perSecond(),
        work.keys(),
        work.valueBytes(),
        work.keySpace().bucketKeys(),
        work.distribution().label(),
        work.seed());
  }
}
