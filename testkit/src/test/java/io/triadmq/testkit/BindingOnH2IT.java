package io.triadmq.testkit;

final class BindingOnH2IT extends BindingContract {}
