reservedNames:
  []
