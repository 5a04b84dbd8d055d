/** Actions on nodes, groups, members, moves, jobs and the autopilot. */
package io.quorate.gateway.admin.cluster;
