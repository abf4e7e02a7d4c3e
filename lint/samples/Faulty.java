/** Error Prone must report this file. */
class Faulty {
  void trim(String text) {
    text.trim();
  }
}
