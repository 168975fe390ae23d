package io.epona.gateway.core;

/** Where a browser's next page starts. */
record BrowsePosition(long lastMessage, short priority, long afterMessage, boolean isComplete) {}
