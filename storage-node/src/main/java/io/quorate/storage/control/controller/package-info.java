/**
 * The control loops, which bring the actual state of the cluster into line with the catalog.
 *
 * <p>Every node runs a {@code Reconciler}. On each tick it compares the catalog with the node's
 * replicas and takes the next step. Progress is stored only in the catalog and in the Raft groups,
 * so any leader can continue the work of its predecessor. The work has three scopes:
 *
 * <ul>
 *   <li>Each node opens and deletes its replicas ({@code Reconciler}), and reports to the leader of
 *       {@code meta} once a second ({@code NodeReporter}).
 *   <li>The leader of a group changes that group ({@code MembershipSteps}, {@code ShardAssigner},
 *       {@code LeaderSpreader}, {@code TenantDataPurger}, {@code RevisionFloors}, and the package
 *       {@code control.job.backup}).
 *   <li>The leader of {@code meta} turns the reports into catalog changes ({@code MetaLeader}, with
 *       {@code JobRunner}, {@code TenantPurger} and {@code MemberAdoption}).
 * </ul>
 *
 * <h2>Where new code goes</h2>
 *
 * <ul>
 *   <li>A <b>balancing or placement rule</b> is a pure function in {@code model.placement}: {@code
 *       LeaderBalance} for leaders, and {@code Placement} for replicas and shards.
 *   <li>An <b>operator's command</b> that must be broken down into steps, such as draining a node,
 *       gets a planner in {@code model.plan}, which the gateway calls.
 *   <li>A <b>long task</b> is a {@code JobKind}.
 * </ul>
 *
 * <h2>Example: a membership change</h2>
 *
 * <p>Group g1 has the voters n1 (its leader), n2 and n3, and the catalog's epoch is 7. An operator
 * replaces n3 with n4. The table shows the state after each step. Nodes are written as digits, and
 * an empty cell is unchanged.
 *
 * <pre>
 * step  epoch  g1 in the catalog                     Raft configuration of g1
 * 0     7      replicas 123                          voters 123
 * 1     8      replicas 1234, n4 joined at 8,
 *              change at 8: before 123, wanted 124
 * 2
 * 3                                                  voters 123, learner 4
 * 4                                                  voters 123, then joint 123+124, then 124
 * 5
 * 6     9      replicas 124, n4 joined at 8
 * 7
 * </pre>
 *
 * <ol>
 *   <li>The leader of {@code meta} stores the job and the change in one transaction.
 *   <li>n4 finds itself among the replicas. It deletes any older replica of g1, opens an empty one,
 *       and reports that it has reached epoch 8.
 *   <li>n1 learns from the response to its own report that its catalog is current and that n4 is at
 *       epoch 8. It adds n4 as a learner, and n4 copies the group's state.
 *   <li>When n4 has caught up, n1 removes it as a learner and changes the voters by joint
 *       consensus.
 *   <li>n1 finds that g1 has the wanted members, and reports the change of epoch 8 as complete.
 *   <li>{@code MemberChanges} sees the report. One transaction removes the change and ends the job.
 *   <li>n3 is no longer among the replicas, so it deletes its replica.
 * </ol>
 *
 * <p><b>If the leader of {@code meta} crashes</b> between steps 5 and 6, the reports in its memory
 * are lost, but the job and the change are in the catalog. n1 repeats the result in every report,
 * so the next leader takes step 6. If n1 crashes instead, the next leader of g1 compares its Raft
 * configuration with the wanted members, and continues from there.
 *
 * <p><b>If the operator cancels the job</b> after step 3, the change is reversed. At epoch 9 the
 * wanted members are 123 again, so n1 removes the learner and reports epoch 9 as complete. At epoch
 * 10 the replicas are 123, the job has ended as cancelled, and n4 deletes its replica. A late
 * report about epoch 8 is ignored. After step 4, a cancellation has to add n3 again, and waits if
 * n3 is down. A second cancellation, more than 10 seconds after the first, restores 124 as the
 * goal.
 */
package io.quorate.storage.control.controller;
