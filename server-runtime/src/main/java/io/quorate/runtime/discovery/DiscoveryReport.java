package io.quorate.runtime.discovery;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One lookup of all sources, and one call to each address, for commands that run beside a server.
 */
public record DiscoveryReport(List<SourceAnswer> answers, List<ProbedAddress> nodes) {

  /** Creates the Vert.x instance of such a command. It needs no writable directory. */
  public static Vertx newVertx() {
    return Vertx.vertx(
        new VertxOptions()
            .setEventLoopPoolSize(1)
            .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false))
            .setMaxEventLoopExecuteTime(TimeUnit.SECONDS.toNanos(30)));
  }

  /** Blocks until all lookups and calls have ended or timed out. */
  public static DiscoveryReport collect(
      Vertx vertx, List<NodeSource> sources, ProbedAddress.StatusCall call) {
    Promise<DiscoveryReport> report = Promise.promise();
    vertx.runOnContext(_ ->
        Future.all(
                sources.stream().map(source -> SourceAnswer.initial(source).next(vertx)).toList())
            .compose(all -> probe(all.list(), call))
            .onComplete(report));
    return report.future().toCompletionStage().toCompletableFuture().join();
  }

  private static Future<DiscoveryReport> probe(
      List<SourceAnswer> answers, ProbedAddress.StatusCall call) {
    return ProbedAddress.probe(
            answers.stream().flatMap(answer -> answer.addresses().stream()), call)
        .map(nodes -> new DiscoveryReport(answers, nodes));
  }

  /**
   * Prints a table of the addresses, and the sources' problems.
   *
   * @return whether every source has addresses. The nodes need not run yet
   */
  public boolean print(PrintStream out, PrintStream err) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("SOURCE", "ADDRESS", "NODE"));
    for (SourceAnswer answer : answers) {
      nodes.stream()
          .filter(node -> answer.addresses().contains(node.address()))
          .forEach(node ->
              rows.add(
                  List.of(answer.source().toString(), node.address().toString(), node.state())));
    }
    String format = "%-" + width(rows, 0) + "s  %-" + width(rows, 1) + "s  %s%n";
    rows.forEach(row -> out.printf(format, row.toArray()));
    List<String> problems = answers.stream().flatMap(answer -> answer.problem().stream()).toList();
    problems.forEach(problem -> err.println("error: " + problem));
    return problems.isEmpty();
  }

  private static int width(List<List<String>> rows, int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
  }
}
