/** Shows and reloads this gateway's settings on request. */
package io.quorate.gateway.settings;
