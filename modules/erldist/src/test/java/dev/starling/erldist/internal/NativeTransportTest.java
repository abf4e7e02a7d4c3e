package dev.starling.erldist.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeTransportTest {
  @ParameterizedTest
  @CsvSource({
    "linux, aarch_64, false, netty-transport-native-epoll with the classifier linux-aarch_64",
    "linux, x86_64, false, --add-modules io.netty.transport.epoll.linux.x86_64",
    "linux, x86_64, true, remove -Dio.netty.transport.noNative",
    "linux, s390_64, false, none for this system",
    "osx, aarch_64, false, none for this system"
  })
  void namesTheCureForEachSystem(String os, String architecture, boolean off, String expected) {
    String cure = NativeTransport.cure(os, architecture, off);

    assertTrue(cure.contains(expected), cure);
  }
}
