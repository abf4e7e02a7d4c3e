# This file must be reported: a name is undefined, and types are missing.
def double(number):
    return 2 * numbr
