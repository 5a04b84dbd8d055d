/** Changes of nodes, groups and the autopilot's settings that need no job. Pure. */
package io.quorate.storage.control.admin.topology;
