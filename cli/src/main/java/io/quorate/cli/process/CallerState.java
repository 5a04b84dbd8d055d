package io.quorate.cli.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a program would have inherited from the caller, as the launcher recorded it before the shell
 * and the JVM changed it.
 *
 * @param environment entries of the form {@code NAME=value}, as {@linkplain Libc#bytesOf bytes}
 * @param ignoredSignals a mask, such as that of nohup
 */
record CallerState(List<String> environment, Set<Integer> descriptors, long ignoredSignals) {
  /** Other threads can open this many descriptors between the listing and its use. */
  private static final int DESCRIPTOR_MARGIN = 64;

  /** Empty without the launcher, or without Linux's /proc. */
  static Optional<CallerState> recorded() {
    String record = System.getenv("_QUORATE_CALLER");
    if (record == null) {
      return Optional.empty();
    }
    List<String> words = List.of(record.split(" ", -1));
    String encoded =
        Stream.iterate(0, part -> part + 1)
            .map(part -> System.getenv("_QUORATE_ENV_" + part))
            .takeWhile(Objects::nonNull)
            .collect(Collectors.joining());
    return Optional.of(
        new CallerState(
            Libc.split(Base64.getDecoder().decode(encoded)),
            words.stream().skip(1).map(Integer::valueOf).collect(Collectors.toSet()),
            Long.parseUnsignedLong(words.get(0), 16)));
  }

  CallerState withOnlyStreams() {
    return new CallerState(
        environment,
        descriptors.stream().filter(number -> number <= 2).collect(Collectors.toSet()),
        ignoredSignals);
  }

  List<String> environmentWith(Map<String, String> variables) {
    return Stream.concat(
            environment.stream().filter(entry -> !variables.containsKey(entry.split("=", 2)[0])),
            variables.entrySet().stream()
                .map(variable -> Libc.bytesOf(variable.getKey() + "=" + variable.getValue())))
        .toList();
  }

  /**
   * Restores the variables of a {@link ProcessBuilder}, which keeps the bytes of unchanged ones.
   */
  void restore(Map<String, String> variables) {
    Map<String, String> original = new HashMap<>();
    environment.stream()
        .map(entry -> Libc.textOf(entry).split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> original.put(parts[0], parts[1]));
    variables
        .entrySet()
        .removeIf(variable -> !variable.getValue().equals(original.get(variable.getKey())));
    original.forEach(variables::putIfAbsent);
  }

  /**
   * The numbers that this process may have open. The JVM does not mark its own as close-on-exec.
   */
  static IntStream allDescriptors() throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      return IntStream.concat(
              IntStream.range(0, DESCRIPTOR_MARGIN),
              IntStream.of(
                      open.mapToInt(link -> Integer.parseInt(link.getFileName().toString()))
                          .toArray())
                  .flatMap(number -> IntStream.rangeClosed(number, number + DESCRIPTOR_MARGIN)))
          .distinct();
    }
  }
}
