package org.example;

record Order(String id, int horses) {}
