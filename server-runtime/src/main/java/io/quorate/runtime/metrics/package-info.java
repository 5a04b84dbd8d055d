/** The meters that every server has, and the in-memory history of a process's own metrics. */
package io.quorate.runtime.metrics;
