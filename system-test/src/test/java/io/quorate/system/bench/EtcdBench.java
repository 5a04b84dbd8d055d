package io.quorate.system.bench;

import io.quorate.system.bench.etcd.EtcdPeer.Security;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Both systems under the same loads, first directly after their start and then warm. Both clusters
 * run until the end, and one of them is under load at a time.
 */
@CommandLine.Command(
    name = "etcd",
    description = "Compare Quorate with the first etcd on the PATH (10 minutes, or 40 with --all).")
final class EtcdBench extends Benchmark {
  @Mixin final ResultPage page = new ResultPage(PAGE);
  @Mixin final MeasuringLoop loop = new MeasuringLoop();
  @Mixin final LoadSelection selection = new LoadSelection();

  @Option(names = "--plaintext", description = "Run both systems without TLS.")
  boolean isPlaintext;

  @Parameters(
      paramLabel = "LOAD",
      description = ComparedLoad.HELP + " With http-put-64, it also measures the first minute.")
  List<ComparedLoad> named =
      List.of(ComparedLoad.HTTP_PUT_64, ComparedLoad.HTTP_GET_64, ComparedLoad.GRPC_PUT);

  @Override
  Requirements requirements() {
    return selection.requirements(named, 2);
  }

  @Override
  void measure() throws IOException, InterruptedException {
    List<ComparedLoad> loads = selection.of(named);
    Map<ComparedLoad, Turns> ofQuorate = new LinkedHashMap<>();
    BestOfEtcd ofEtcd = new BestOfEtcd();
    Comparison comparison = new Comparison();
    comparison.table().note("The other system is " + EtcdSide.version() + ".");
    comparison.table().note(isPlaintext ? "Neither system uses TLS." : "Both systems use TLS.");
    try (Side etcd =
        new EtcdSide("compare-etcd", isPlaintext ? Security.PLAINTEXT : Security.TLS)) {
      ColdStart coldEtcd = coldStart(etcd, loads);
      try (Side quorate =
          QuorateSide.start(
              "compare-quorate", Map.of(), ComparedLoad.needEtcdPort(loads), !isPlaintext)) {
        ColdStart cold = coldStart(quorate, loads);
        ComparedLoad.fill(quorate, loads);
        ComparedLoad.fill(etcd, loads);
        for (ComparedLoad load : loads) {
          List<Subject> subjects =
              Stream.of(quorate, etcd)
                  .map(side -> Subject.of(side.name(), side, load.spec))
                  .toList();
          List<Turns> turns = loop.measure(load.title, subjects, loop.plan(load.spec));
          ofQuorate.put(load, turns.get(0));
          ofEtcd.add(load, turns.get(1));
          if (load == ColdStart.LOAD) {
            ofEtcd.add(load, new Turns(coldEtcd.windows(), true));
            // A profiler slows the first minute down.
            if (!loop.profile.isEnabled()) {
              page.publish("cold", cold.table(coldEtcd, turns.get(0)).text());
            }
          }
        }
        comparison.table().note(memory(quorate, etcd));
      }
    }
    ofQuorate.forEach((load, turns) -> comparison.add(load, turns, ofEtcd.of(load)));
    page.publish("etcd", comparison.table());
    List<String> behind = comparison.behind();
    System.out.println(behind.isEmpty() ? "No row is behind." : String.join("\n", behind));
  }

  private static String memory(Side quorate, Side etcd) throws IOException {
    return ResultTable.cell(
        "After the last load, the servers had %,.0f MiB of resident memory, and etcd's %,.0f MiB.",
        quorate.residentMib(), etcd.residentMib());
  }

  private ColdStart coldStart(Side side, List<ComparedLoad> loads)
      throws IOException, InterruptedException {
    return loads.contains(ColdStart.LOAD)
        ? ColdStart.measure(side, loop)
        : new ColdStart(List.of());
  }
}
