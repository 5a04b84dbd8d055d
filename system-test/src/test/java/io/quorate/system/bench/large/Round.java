package io.quorate.system.bench.large;

import java.util.Set;

/**
 * What a round measures on a new cluster of either system, and what it may use.
 *
 * @param memoryBytes for all servers together, with their page cache
 */
public record Round(
    int nodes, Dataset dataset, Set<Phase> phases, long memoryBytes, long diskBytes) {}
