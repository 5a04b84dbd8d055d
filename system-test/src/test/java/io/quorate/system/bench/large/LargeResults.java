package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.Figures;
import io.quorate.system.harness.ResultTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** The figures of all rounds by size, and the tables of their medians. */
public final class LargeResults {
  private final NavigableMap<Integer, Map<Quantity, List<Double>>> bySize = new TreeMap<>();

  public Recorder recorder(int keys) {
    Map<Quantity, List<Double>> figures =
        bySize.computeIfAbsent(keys, size -> new EnumMap<>(Quantity.class));
    return new Recorder(
        (quantity, value) -> figures.computeIfAbsent(quantity, q -> new ArrayList<>()).add(value));
  }

  /** Each of Quorate's figures beside the one that it is compared with. */
  public ResultTable comparison() {
    ResultTable table = new ResultTable("Work", "Result", "Compared with", "Its result", "Ratio");
    compare(table, Quantity.LOAD, "etcd", Quantity.ETCD_LOAD);
    compare(table, Quantity.CRASH, "etcd", Quantity.ETCD_CRASH);
    compare(table, Quantity.REBOOT, "etcd after a kill", Quantity.ETCD_CRASH);
    compare(table, Quantity.START, "an empty cluster", Quantity.EMPTY_START);
    compare(table, Quantity.RESTORE, "the backup", Quantity.BACKUP);
    compare(table, Quantity.COLD_GETS, "etcd", Quantity.ETCD_COLD_GETS);
    compare(table, Quantity.COLD_PUTS, "etcd", Quantity.ETCD_COLD_PUTS);
    return table;
  }

  private void compare(ResultTable table, Quantity own, String otherName, Quantity other) {
    for (int keys : bySize.keySet()) {
      OptionalDouble time = median(keys, own);
      OptionalDouble otherTime = median(keys, other);
      if (time.isPresent()) {
        table.add(
            cell("%s, %,d keys", own.title, keys),
            format(own, time),
            otherTime.isPresent() ? otherName : "",
            format(other, otherTime),
            ratio(time, otherTime));
      }
    }
  }

  /** Each figure at each size, and its growth from the smallest size to the largest. */
  public ResultTable growth() {
    List<String> columns = new ArrayList<>(List.of("Figure"));
    bySize.keySet().forEach(keys -> columns.add(cell("%,d keys", keys)));
    columns.add("Growth");
    ResultTable table = new ResultTable(columns.toArray(String[]::new));
    for (Quantity quantity : Quantity.values()) {
      if (quantity != Quantity.EMPTY_START
          && bySize.values().stream().anyMatch(figures -> figures.containsKey(quantity))) {
        List<String> cells = new ArrayList<>(List.of(quantity.title));
        bySize.keySet().forEach(keys -> cells.add(format(quantity, median(keys, quantity))));
        cells.add(ratio(median(bySize.lastKey(), quantity), median(bySize.firstKey(), quantity)));
        table.add(cells.toArray(String[]::new));
      }
    }
    return table;
  }

  private OptionalDouble median(int keys, Quantity quantity) {
    List<Double> rounds = bySize.getOrDefault(keys, Map.of()).get(quantity);
    return rounds == null
        ? OptionalDouble.empty()
        : OptionalDouble.of(Figures.median(rounds, Double::doubleValue));
  }

  private static String format(Quantity quantity, OptionalDouble value) {
    return value.isPresent() ? quantity.format(value.getAsDouble()) : "";
  }

  private static String ratio(OptionalDouble value, OptionalDouble base) {
    return value.isPresent() && base.isPresent()
        ? cell("%.2f ×", value.getAsDouble() / base.getAsDouble())
        : "";
  }
}
