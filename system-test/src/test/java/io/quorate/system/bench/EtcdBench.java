package io.quorate.system.bench;

import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Both systems under the same loads, and optionally an older build of Quorate. All clusters run
 * from start to end, so each is warmed up only once, and one of them is under load at a time. A
 * machine's speed changes from minute to minute, so the rounds of a load follow each other
 * directly, each begins with another system, and the figures are their medians.
 */
@CommandLine.Command(
    name = "etcd",
    description = "Compare Quorate with the first etcd on the PATH (10 minutes, or 30 with --all).")
final class EtcdBench extends Benchmark {
  @Mixin final Rounds rounds = new Rounds();
  @Mixin final LoadSelection selection = new LoadSelection();

  @Option(
      names = "--baseline",
      paramLabel = "COMMIT",
      description = "Also measure this commit, or the jars in this directory.")
  @Nullable String baseline;

  @Parameters(paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ComparedLoad> named =
      List.of(ComparedLoad.HTTP_PUT_64, ComparedLoad.HTTP_GET_64, ComparedLoad.GRPC_PUT);

  @Override
  Requirements requirements() {
    return selection.requirements(named, baseline == null ? 2 : 3);
  }

  @Override
  void measure() throws IOException, InterruptedException {
    List<ComparedLoad> loads = selection.of(named);
    String version = EtcdSide.version();
    String jars = baseline == null ? null : OlderBuild.jars(baseline);
    Comparison comparison = new Comparison();
    try (Side quorate = QuorateSide.start("compare-quorate");
        Side older =
            jars == null ? null : QuorateSide.start("compare-then", Map.of("QUORATE_LIB", jars));
        Side etcd = new EtcdSide("compare-etcd")) {
      Map<String, Side> sides = new LinkedHashMap<>();
      sides.put("Quorate", quorate);
      sides.put("etcd", etcd);
      if (older != null) {
        sides.put("baseline", older);
      }
      for (Side side : sides.values()) {
        ComparedLoad.fill(side, loads);
      }
      for (ComparedLoad load : loads) {
        System.out.println(load.title);
        Map<Side, Figures> figures = rounds.measure(sides, quorate, etcd, load.spec);
        comparison.add(load, figures.get(quorate), figures.get(etcd), figures.get(older));
      }
    }
    ResultTable table = comparison.withEtcd();
    table.note("The other system is " + version + ".");
    page.publish("etcd", table);
    if (baseline != null) {
      System.out.println(comparison.withBaseline().text() + "\n");
    }
    List<String> behind = comparison.behind();
    System.out.println(behind.isEmpty() ? "No row is behind." : String.join("\n", behind));
  }
}
