package io.quorate.system.bench.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Bodies of batches and transactions. Their parts have single quotes in place of double ones. */
final class JsonBodies {
  private JsonBodies() {}

  static String list(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }

  static String put(String key, String value) {
    return "{'put':{'key':'" + key + "','value':'" + value + "'}}";
  }

  static byte[] batch(int count, IntFunction<String> operation) {
    return encode("{'operations':[" + list(count, operation) + "]}");
  }

  static byte[] transaction(String comparisons, String operations) {
    return encode("{'compare':[" + comparisons + "],'success':[" + operations + "]}");
  }

  private static byte[] encode(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }
}
