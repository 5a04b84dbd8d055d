/**
 * Jobs: long tasks whose remaining work is in the catalog, so that any leader can continue them.
 *
 * <p>Each kind of job is a {@code JobKind} in a package of its own below this one. {@code Jobs}
 * stores and ends jobs. At the leader of {@code meta}, {@code JobRunner} advances them and enforces
 * their deadlines. A kind whose work is done by the leaders of groups also has a {@code
 * step.StepRunner}. The package {@code io.quorate.model.job} describes jobs, and has the table of
 * which exclude or wait for which.
 */
package io.quorate.storage.control.job;
